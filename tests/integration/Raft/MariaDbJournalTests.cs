namespace Orchestrator.Tests.Integration.Raft;

/// <summary>The journal on MariaDB.</summary>
[Trait("Suite", "mysql")]
public sealed class MariaDbJournalTests(MariaDbServer server) : SidecarJournalContract(server), IClassFixture<MariaDbServer>;
