namespace Orchestrator.Tests.Acceptance.MySql;

/// <summary>The journal on MariaDB.</summary>
public sealed class MariaDbJournalTests(MariaDbServer server) : SidecarJournalContract(server), IClassFixture<MariaDbServer>;
