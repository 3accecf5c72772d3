"""The users and groups of the test directory, in LDIF."""

from system.ldap.slapd import BASE

PEOPLE = f"ou=people,{BASE}"
ANN = f"uid=ann,{PEOPLE}"


def entry(dn: str, kind: str, *lines: str) -> str:
    return "\n".join([f"dn: {dn}", f"objectClass: {kind}", *lines, "", ""])


def person(uid: str, *lines: str, folder: str = PEOPLE) -> str:
    return entry(f"uid={uid},{folder}", "inetOrgPerson", "cn: x", "sn: x", *lines)


ENTRIES = "".join((
    entry(BASE, "domain"),
    entry(f"cn=policy,{BASE}", "pwdPolicy", "objectClass: organizationalRole",
          "pwdAttribute: userPassword", "pwdLockout: TRUE"),
    entry(PEOPLE, "organizationalUnit"),
    person("ann", "userPassword: secret"),
    person("Jörg Müller", "userPassword: Schlüssel"),
    person("none"),
    person("locked", "userPassword: secret", "pwdAccountLockedTime: 000001010000Z"),
    person("twin", "userPassword: secret"),
    entry(f"ou=more,{PEOPLE}", "organizationalUnit"),
    person("twin", "userPassword: secret", folder=f"ou=more,{PEOPLE}"),
    # One more than the search wants to know of.
    person("twin", "userPassword: secret", folder=ANN),
    entry(f"cn=Ops Team,{BASE}", "groupOfNames", f"member: {ANN}"),
    entry(f"cn=dev,{BASE}", "groupOfNames", f"member: {ANN}"),
))
