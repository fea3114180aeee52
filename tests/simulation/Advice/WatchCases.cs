using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>No manager of the simulation polls a branch, so each case stores what a poll would have found.</summary>
internal static class WatchCases
{
    private const string Error = "its own words";

    internal static IEnumerable<AdviceCase> All =>
    [
        Shows(WatchFailed, Error, lab => StoreAsync(lab, "tag=", "state=failed to deploy 1234", $"log={Error}")),
        Shows(WatchCannotRead, Error, async lab =>
        {
            await StoreAsync(lab, "tag=web", "state=built 1234", $"problem={Error}");
            await lab.PassAsync(300);
        }),
    ];

    private static async Task StoreAsync(AdviceLab lab, params string[] labels)
    {
        var flags = string.Join(' ', labels.Select(label => $"--label 'orch.watch.{label}'"));
        await lab.RunAsync($"config create {flags} watch-app {await lab.WriteAsync("source", "https://git.example/app.git")}");
    }
}
