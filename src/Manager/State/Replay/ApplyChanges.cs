namespace Orchestrator.Manager.State.Replay;

/// <summary>
/// What the releases have changed in Apply. This folder exists only to replay their journals: a journal holds commands and not their
/// results, so an entry must give today what it gave when it was written. Every entry that is written now has all of these changes.
/// </summary>
/// <remarks>The list is closed for the releases in it. Nothing but Apply may ask for a change.</remarks>
internal static class ApplyChanges
{
    // 0.10.0
    internal static ApplyChange AuditTrail => new(7);
    internal static ApplyChange BridgeServices => new(7);
    internal static ApplyChange CustomIngress => new(7);
    internal static ApplyChange EquivalentSpecs => new(7);
    internal static ApplyChange NodeLossTimeout => new(7);
    internal static ApplyChange ProblemMembers => new(7);
    internal static ApplyChange Registry => new(7);
    internal static ApplyChange StableVersions => new(7);
    internal static ApplyChange TaskNetworkStatus => new(7);

    // 0.11.0
    internal static ApplyChange Autoscaling => new(8);
    internal static ApplyChange ClusterVolumes => new(8);
    internal static ApplyChange ConfigFrom => new(8);
    internal static ApplyChange ExplicitUpdateOrder => new(8);
    internal static ApplyChange FormerPorts => new(8);
    internal static ApplyChange HeapLimits => new(8);
    internal static ApplyChange History => new(8);
    internal static ApplyChange ImageDigests => new(8);
    internal static ApplyChange IngressRefusals => new(8);
    internal static ApplyChange Ipv6Allocation => new(8);
    internal static ApplyChange ListenerStatus => new(8);
    internal static ApplyChange NodeConditions => new(8);
    internal static ApplyChange NodeNumbers => new(8);
    internal static ApplyChange Notifications => new(8);
    internal static ApplyChange OomKills => new(8);
    internal static ApplyChange OwnedVolumes => new(8);
    internal static ApplyChange PathMtus => new(8);
    internal static ApplyChange PayloadVersions => new(8);
    internal static ApplyChange PortMismatches => new(8);
    internal static ApplyChange PreviousLogins => new(8);
    internal static ApplyChange ReadinessChecks => new(8);
    internal static ApplyChange Rebalancing => new(8);
    internal static ApplyChange ResumableUpdates => new(8);
    internal static ApplyChange Routes => new(8);
    internal static ApplyChange Schedules => new(8);
    internal static ApplyChange SingleClockDurations => new(8);
    internal static ApplyChange VolumeLocations => new(8);
    internal static ApplyChange VolumeRoles => new(8);
    internal static ApplyChange VolumeSettings => new(8);
    internal static ApplyChange WireGuardRecords => new(8);

    // 0.12.0
    internal static ApplyChange BackupChecks => new(9);
    internal static ApplyChange BoundedFailover => new(9);
    internal static ApplyChange CallAudit => new(9);
    internal static ApplyChange Deploys => new(9);
    internal static ApplyChange IdleReplicas => new(9);
    internal static ApplyChange JobControl => new(9);
    internal static ApplyChange Ownership => new(9);
    internal static ApplyChange PlannedStops => new(9);
    internal static ApplyChange ProblemCodes => new(9);
    internal static ApplyChange RightsVerdicts => new(9);
    internal static ApplyChange TraefikOptions => new(9);
    internal static ApplyChange VolumeInventory => new(9);

    // 0.13.0
    internal static ApplyChange ChangePlans => new(10);
    internal static ApplyChange MigrationRuns => new(10);
    internal static ApplyChange Releases => new(10);
    internal static ApplyChange RoutePages => new(10);
    internal static ApplyChange SharedVolumes => new(10);
    internal static ApplyChange VolumeIncidents => new(10);

    // 0.14.0
    internal static ApplyChange ComposeNetworks => new(11);
    internal static ApplyChange ComposeRestarts => new(11);
    internal static ApplyChange FailedDisks => new(11);
    internal static ApplyChange FailoverOutcomes => new(11);
    internal static ApplyChange ImageChecks => new(11);
    internal static ApplyChange LostDataRemoval => new(11);
    internal static ApplyChange MountRecords => new(11);
    internal static ApplyChange NodeBoots => new(11);
    internal static ApplyChange Previews => new(11);
    internal static ApplyChange ReplicaIdentity => new(11);
    internal static ApplyChange ServedReleases => new(11);
    internal static ApplyChange StackPatterns => new(11);
    internal static ApplyChange UnmarkedCounterparts => new(11);

    // 0.15.0
    internal static ApplyChange CompletedServices => new(12);
    internal static ApplyChange DeviceInventory => new(12);
    internal static ApplyChange FloatingAddresses => new(12);
    internal static ApplyChange NameOwners => new(12);
    internal static ApplyChange ProvenMigrations => new(12);
    internal static ApplyChange SharedFolders => new(12);
}
