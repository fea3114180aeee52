using Orchestrator.Tests.Acceptance.BesideCompose;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>Files with seeds, workers and slow databases do with today's program what they do with the last release.</summary>
public sealed class CaseTests
{
    private const string Sample = "sample";

    [Fact]
    public Task A_sample_runs_as_with_the_last_release() => CheckAsync(CaseLab.All.Where(one => one.Group == Sample));

    [Fact]
    public Task The_other_cases_run_as_with_the_last_release() => CheckAsync(CaseLab.All.Where(one => one.Group != Sample));

    private static Task CheckAsync(IEnumerable<ComposeCase> cases) => Comparison.CheckAsync(cases.Select(one => one.Name), CompareAsync);

    private static async Task CompareAsync(Comparison comparison, string[] names)
    {
        await using var releasedLab = await LabCluster.UpAsync(ReleasedBinary.Path, 1, "--no-firewall");
        await using var todaysLab = await LabCluster.UpAsync(1, "--no-firewall");
        var (released, today) = (new CaseLab(releasedLab), new CaseLab(todaysLab));
        await Task.WhenAll(released.PrepareAsync(), today.PrepareAsync());
        await CaseRunner.ForEachAsync(
            [.. CaseLab.All.Where(one => names.Contains(one.Name))],
            one => comparison.CompareAsync(one.Name, released.Run(one), today.Run(one)));
    }
}
