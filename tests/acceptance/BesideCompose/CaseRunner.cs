using Orchestrator.Linux;

namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>Runs cases on one side, each in an empty folder, without a network and without the caller's variables.</summary>
/// <param name="side"><c>compose</c> or <c>orch</c>.</param>
/// <param name="parent">The directory in which the cases get their folders.</param>
/// <param name="variables">Those that the side's script needs, as <c>NAME=VALUE</c>.</param>
internal sealed class CaseRunner(string side, string parent, string[] variables)
{
    /// <summary>A case waits for most of its time.</summary>
    private const int MaxParallel = 5;

    internal static async Task ForEachAsync(IReadOnlyList<ComposeCase> cases, Func<ComposeCase, Task> run)
    {
        foreach (var one in cases.Where(one => one.RunsAlone))
            await run(one);
        await Parallel.ForEachAsync(
            cases.Where(one => !one.RunsAlone), new ParallelOptions { MaxDegreeOfParallelism = MaxParallel },
            async (one, _) => await run(one));
    }

    internal async Task<CaseRun> RunAsync(ComposeCase one, Expectation? expected = null)
    {
        var top = Directory.CreateDirectory($"{parent}/orch-test-{Guid.NewGuid():N}");
        try
        {
            string[] words =
            [
                "--net", "env", "-i", "-C", top.CreateSubdirectory("project").FullName, $"HOME={top.CreateSubdirectory("home").FullName}",
                $"NAME={one.Name.Replace('_', '-')}", $"TIMEOUT={TestTimeout.Default.TotalSeconds}", .. variables,
                $"EXPECTED={string.Join('\n', expected?.Results ?? [])}", $"LISTED={string.Join('\n', expected?.Listed ?? [])}",
                $"{Section.Folder}/Scripts/run-case", side, one.Script,
            ];
            var ran = await Shell.RunAsync("unshare", words, limit: 2 * Wait.Timeout);
            return new(ran.ExitCode == 0, ran.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), ran.Error);
        }
        finally
        {
            FileTree.Delete(top.FullName);
        }
    }
}

/// <summary>The results of a case, and the other output of its commands.</summary>
/// <param name="IsComplete">The script ran to its end.</param>
internal sealed record CaseRun(bool IsComplete, string[] Results, string Log)
{
    public override string ToString() => Log + string.Join('\n', Results);
}
