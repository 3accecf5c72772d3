# shellcheck shell=bash
# Gives the guide's terminal OpenTofu, which takes the Consul provider from a local folder.
# The package files the provider under Terraform's registry.
mkdir -p providers
cp -rs "$REPOSITORY"/build/opentofu/plugins/*/. providers/registry.opentofu.org
cat >providers/tofurc <<TEXT
provider_installation {
  filesystem_mirror { path = "$PWD/providers" }
}
TEXT
export PATH=$PATH:$REPOSITORY/build/opentofu/bin TF_CLI_CONFIG_FILE=$PWD/providers/tofurc
export TF_CLI_ARGS=-no-color TF_INPUT=0 CHECKPOINT_DISABLE=1
