using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Histories.Site;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>Histories of a project's folder in one process. tests/support/Histories/README.md describes the method.</summary>
public sealed class HistoryTests
{
    private readonly HistorySearch search = new(SimulatedStack.StartAsync);

    [Fact]
    [Trait("Seeded", "true")]
    public Task Random_histories_break_no_invariant()
    {
        RequireRoot();
        return search.CheckSeedsAsync([.. Seeds.Take(40)]);
    }

    [Fact]
    [Trait("Seeded", "true")]
    public Task Random_histories_through_a_folder_a_commit_and_the_dashboard_break_no_invariant()
    {
        RequireRoot();
        return search.CheckSeedsAsync([.. Seeds.Take(40)], Steps.MixEntrances);
    }

    [Fact]
    [Trait("Seeded", "true")]
    public Task Random_histories_that_share_folders_and_end_that_break_no_invariant()
    {
        RequireRoot();
        return search.CheckSeedsAsync([.. Seeds.Take(20)], Steps.MixSharing);
    }

    [Fact]
    [Trait("Seeded", "true")]
    public Task Random_histories_in_the_dialect_swarm_break_no_invariant()
    {
        RequireRoot();

        // This dialect retries a setup service that fails, and the model runs its acts once.
        return search.CheckSeedsAsync([.. Seeds.Take(20)], (history, _) => [Steps.Swarm, .. history.Remove(SiteSteps.SetupService)]);
    }

    [Fact]
    public Task The_listed_histories_break_no_invariant()
    {
        RequireRoot();
        return search.CheckRegressionsAsync();
    }

    [Fact]
    public Task Each_known_fault_is_still_there()
    {
        RequireRoot();
        return search.CheckKnownFaultsAsync();
    }

    private static void RequireRoot() => Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root for the attributes trusted.*");
}
