using System.Text.RegularExpressions;

namespace Orchestrator.Tests.Acceptance.Promises;

/// <summary>The script <c>record</c> runs this test with a released program, whose commit it names in <c>ORCH_RECORD_COMMIT</c>.</summary>
public sealed class ReleasedFileTests
{
    [Fact]
    public async Task The_files_of_the_last_release_do_on_a_new_cluster_what_they_did()
    {
        using var tree = new ScratchFolder();
        await using var lab = await LabCluster.UpAsync(1);
        await lab.Inside("host1").RunAsync("touch /usr/bin/orch"); // a file mounts it, and the outcome depends on whether it exists
        using var cluster = new TrialCluster(lab, tree.Path);
        if (Environment.GetEnvironmentVariable("ORCH_RECORD_COMMIT") is { } commit)
        {
            await RecordAsync(cluster, commit, tree.Path);
            return;
        }

        var differences = await CompareAsync(cluster, tree.Path);
        var accepted = File.ReadLines(Checkout.At("tests/acceptance/Promises/differences.txt")).Where(line => line is [not '#', ..])
            .Select(line => new Regex($"^{line}$", RegexOptions.ExplicitCapture, Regex.InfiniteMatchTimeout)).ToList();
        string[] wrong =
        [
            .. differences.Where(difference => !accepted.Exists(pattern => pattern.IsMatch(difference))),
            .. accepted.Where(pattern => !differences.Exists(pattern.IsMatch)).Select(pattern => $"no difference matches {pattern}"),
        ];
        Assert.True(wrong.Length == 0, $"differences.txt does not agree with this run:\n{string.Join('\n', wrong)}");
    }

    private static async Task<List<string>> CompareAsync(TrialCluster cluster, string tree)
    {
        var release = ReleaseRecord.Read();
        var files = await ReleasedTree.UnpackAsync(release.Commit, tree);
        var differences = new List<string>();
        foreach (var (name, digest, recorded) in release.Files.Where(file => file.Outcome.Refusal is null))
        {
            var file = files.Find(found => found.Digest == digest);
            Assert.True(file is not null, $"{name} has changed: run tests/acceptance/Promises/record");
            differences.AddRange(recorded.ListDifferences(await cluster.TryAsync(file)).Select(difference => $"{name} {difference}"));
        }

        return differences;
    }

    private static async Task RecordAsync(TrialCluster cluster, string commit, string tree)
    {
        var outcomes = new List<(string Name, string Digest, Outcome Outcome)>();
        foreach (var file in (await ReleasedTree.UnpackAsync(commit, tree)).DistinctBy(file => file.Digest))
            outcomes.Add((file.Name, file.Digest, await cluster.TryAsync(file)));
        Assert.Contains(outcomes, file => file.Outcome.Refusal is null);
        await new ReleaseRecord(commit, outcomes).WriteAsync();
    }
}
