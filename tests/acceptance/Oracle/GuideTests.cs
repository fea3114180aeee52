using Orchestrator.Tests.Acceptance.Manual;
using Orchestrator.Tests.Acceptance.Promises;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>The commands of the last release's guide do with today's program what they do with that release.</summary>
public sealed class GuideTests
{
    private const string OneNode = "guide on one node", Operation = "guide to operation", Recovery = "guide to recovery";
    private const string FirstPage = "quick-start";

    internal static IEnumerable<string> Scenarios => [OneNode, Operation, Recovery];

    [Fact]
    public Task Deploys_on_one_node_run_as_with_the_last_release() => CheckAsync(
        OneNode, 1, ["mariadb:10.11", "postgres:17", "python:3.13-slim", "redis:7", "wordpress:6"],
        ["web-app", "deploys", "files", "other-apps"]);

    [Fact]
    public Task The_operation_of_a_cluster_runs_as_with_the_last_release() => CheckAsync(
        Operation, 4, ["postgres:17", "postgres:18", "python:3.13-slim"],
        [
            "web-app", "backups", "more-nodes", "team", "https", "databases", "monitoring", "chores", "nodes", "small-servers",
            "troubleshooting",
        ]);

    [Fact]
    public Task A_recovery_runs_as_with_the_last_release() =>
        CheckAsync(Recovery, 4, ["postgres:17", "python:3.13-slim"], ["web-app", "backups", "recovery"]);

    private static Task CheckAsync(string scenario, int hosts, string[] images, string[] pages) => Comparison.CheckAsync(
        [scenario],
        (comparison, _) =>
            comparison.CompareAsync(scenario, Run(ReleasedBinary.Path, hosts, images, pages), Run(OrchBinary.Path, hosts, images, pages)));

    private static ScenarioRun Run(string program, int hosts, string[] images, string[] pages) => async report =>
    {
        using var work = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(program, hosts, "--subnet", ReaderLab.Subnet, "--apart", "--no-firewall");
        var reader = new ReaderLab(lab, work);
        await reader.PrepareAsync(images);
        var release = await reader.MakeReleaseAsync();
        foreach (var page in pages.Prepend(FirstPage))
        {
            var checkpoint = await FollowAsync(reader, page, release, work.At($"{page}.observations"));
            await report(checkpoint);
            if (checkpoint.Stop is not null)
                return;
        }
    };

    private static async Task<Checkpoint> FollowAsync(ReaderLab reader, string page, string release, string observations)
    {
        var commit = ReleaseRecord.Read().Commit;
        var text = await CommandRunner.Machine.RunAsync($"git -C '{Checkout.At("")}' show {commit}:docs/guide/{page}.md");
        var ran = await reader.TryAsync(
            $"<!-- test: . '{Checkout.At(AcceptedDifferences.Folder)}/Scripts/record-page.sh' {observations} -->\n{text}\n",
            page == FirstPage ? "/var/root" : "/var/root/shop", release);

        // The commands of a loop share a label, and the last one counts.
        var seen = (await File.ReadAllLinesAsync(observations)).Select(line => line.Split('\t', 2))
            .GroupBy(fields => fields[0], fields => fields[1]).ToDictionary(label => label.Key, label => label.Last());
        return new(page, seen, () => ReadStateAsync(reader.Workstation.With("orch")))
        {
            Stop = ran.ExitCode == 0 ? null : $"exit {ran.ExitCode}", Log = ran.Output,
        };
    }

    private static async Task<IReadOnlyDictionary<string, string>> ReadStateAsync(CommandRunner orch)
    {
        var services = await orch.EventuallyAsync("service ls --format '{{.Name}} {{.Replicas}}'");
        var replicas = services.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '))
            .Select(fields => KeyValuePair.Create($"replicas of {fields[0]}", fields[1]));
        return replicas.Concat(await ProblemCodes.ReadAsync(orch)).ToDictionary();
    }
}
