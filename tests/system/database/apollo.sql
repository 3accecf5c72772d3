-- The columns of Apollo 2.4's two databases that a migration reads. COMMON stands for those that
-- all tables have, PLACE for the three that name a namespace.
CREATE TABLE App (AppId varchar(64), Name varchar(500), OrgId varchar(32), OrgName varchar(64),
  OwnerName varchar(500), OwnerEmail varchar(500), COMMON);
CREATE TABLE AppNamespace (AppId varchar(64), Name varchar(32),
  Format varchar(32) DEFAULT 'properties', IsPublic bit(1) DEFAULT 0, Comment varchar(64), COMMON);
CREATE TABLE Cluster (AppId varchar(64), Name varchar(32), ParentClusterId int DEFAULT 0,
  Comment varchar(64), COMMON);
CREATE TABLE Namespace (PLACE, COMMON);
CREATE TABLE NamespaceLock (NamespaceId int, COMMON);
CREATE TABLE Item (NamespaceId int, `Key` varchar(128), Type tinyint DEFAULT 0, Value longtext,
  Comment varchar(1024), LineNum int, COMMON);
CREATE TABLE `Commit` (PLACE, ChangeSets longtext, Comment varchar(500), COMMON);
CREATE TABLE `Release` (PLACE, ReleaseKey varchar(64), Name varchar(64), Comment varchar(256),
  Configurations longtext, IsAbandoned bit(1) DEFAULT 0, COMMON);
CREATE TABLE ReleaseHistory (PLACE, BranchName varchar(32), ReleaseId int, PreviousReleaseId int,
  Operation tinyint, OperationContext longtext, COMMON);
CREATE TABLE GrayReleaseRule (PLACE, BranchName varchar(32), Rules varchar(16000), ReleaseId int,
  BranchStatus tinyint DEFAULT 1, COMMON);
CREATE TABLE AccessKey (AppId varchar(64), Secret varchar(128), Mode tinyint DEFAULT 0,
  IsEnabled bit(1), COMMON);
CREATE TABLE ServerConfig (`Key` varchar(64), Cluster varchar(32) DEFAULT 'default',
  Value varchar(2048), Comment varchar(1024), COMMON);
-- PORTAL
CREATE TABLE ServerConfig (`Key` varchar(64), Value varchar(2048), Comment varchar(1024), COMMON);
CREATE TABLE Consumer (AppId varchar(64), Name varchar(500), OrgId varchar(32),
  OrgName varchar(64), OwnerName varchar(500), OwnerEmail varchar(500), COMMON);
CREATE TABLE ConsumerToken (ConsumerId int, Token varchar(128), RateLimit int DEFAULT 0,
  Expires datetime DEFAULT '2099-01-01 00:00:00', COMMON);
CREATE TABLE Role (RoleName varchar(256), COMMON);
CREATE TABLE ConsumerRole (ConsumerId int, RoleId int, COMMON);
CREATE TABLE UserRole (UserId varchar(128), RoleId int, COMMON);
