using System.Collections.Concurrent;
using System.IO.Enumeration;

namespace Orchestrator.Tests.Acceptance.BesideCompose;

/// <summary>Programs see under orch what they saw under Docker Compose, apart from the entries of <c>differences.txt</c>.</summary>
public sealed class CaseTests(ITestOutputHelper output)
{
    /// <summary>Quick cases of every subject, none of which depends on a period of time.</summary>
    private static readonly string[] Sample =
    [
        "l-crash-keeps-container", "m-node-project", "m-written-file", "image", "cap_drop", "command", "deploy", "hostname", "env_file",
        "extends", "secrets", "ports", "links", "m-modes", "f-include-and-name",
    ];

    private static readonly bool IsRecording = Environment.GetEnvironmentVariable("ORCH_COMPOSE") == "record";

    private static readonly string[] Patterns =
        Environment.GetEnvironmentVariable("ORCH_COMPOSE_CASES")?.Split(' ', StringSplitOptions.RemoveEmptyEntries) ?? [];

    [Fact]
    public void Every_case_has_a_current_recording_and_every_difference_has_a_case()
    {
        Assert.SkipWhen(IsRecording, "the recordings are being written");
        var names = ComposeCase.All.Select(one => one.Name).ToList();
        Assert.Distinct(names);
        Assert.Empty(Section.Read(Expectation.DifferencesPath).Select(section => section.Name).Except(names));

        foreach (var part in Expectation.Read(ComposeCase.All).GroupBy(one => one.Case.Group.Split('-')[0]))
            output.WriteLine($"{part.Key}: {string.Join(", ", part.CountBy(one => one.Kind).Select(kind => $"{kind.Value} {kind.Key}"))}");
    }

    [Fact]
    public void Every_file_of_cases_has_a_test()
    {
        var source = File.ReadAllText($"{Section.Folder}/{nameof(CaseTests)}.cs");
        Assert.DoesNotContain(ComposeCase.All, one => !source.Contains($"{nameof(RunAsync)}(\"{one.Group}\")", StringComparison.Ordinal));
    }

    /// <summary>A choice of cases takes the sample's place, so that it needs only one lab.</summary>
    [Fact]
    public Task A_sample_differs_only_as_listed()
    {
        if (Patterns is not [])
            return IsRecording ? ComposeRecorder.RecordAsync(Choose(Patterns)) : CompareAsync(Choose(Patterns));
        Assert.SkipWhen(IsRecording, "the other tests record these cases");
        return CompareAsync(Choose(Sample));
    }

    [Fact]
    public Task Keys_of_a_container_differ_only_as_listed() => RunAsync("keys-container");

    [Fact]
    public Task Keys_for_limits_and_privileges_differ_only_as_listed() => RunAsync("keys-kernel");

    [Fact]
    public Task Keys_that_name_files_and_services_differ_only_as_listed() => RunAsync("keys-project");

    [Fact]
    public Task Names_and_networks_differ_only_as_listed() => RunAsync("behaviour-names");

    [Fact]
    public Task Ports_differ_only_as_listed() => RunAsync("behaviour-ports");

    [Fact]
    public Task Mounts_differ_only_as_listed() => RunAsync("behaviour-mounts");

    [Fact]
    public Task Starts_and_restarts_differ_only_as_listed() => RunAsync("behaviour-lifecycle");

    [Fact]
    public Task Edge_cases_of_files_differ_only_as_listed() => RunAsync("suspicions-files");

    [Fact]
    public Task Edge_cases_of_services_differ_only_as_listed() => RunAsync("suspicions-services");

    private static ComposeCase[] Choose(string[] patterns)
    {
        Assert.All(patterns, pattern => Assert.True(Find(pattern).Any(), $"no case and no file of cases matches {pattern}"));
        return [.. patterns.SelectMany(Find).Distinct()];

        static IEnumerable<ComposeCase> Find(string pattern) => ComposeCase.All.Where(one =>
            FileSystemName.MatchesSimpleExpression(pattern, one.Name) || FileSystemName.MatchesSimpleExpression(pattern, one.Group));
    }

    private Task RunAsync(string group)
    {
        Assert.SkipWhen(Patterns is not [], "ORCH_COMPOSE_CASES chooses the cases");
        return IsRecording ? ComposeRecorder.RecordAsync(Choose([group])) : CompareAsync(Choose([group]));
    }

    private async Task CompareAsync(ComposeCase[] cases)
    {
        var expectations = Expectation.Read(cases).Where(one => one.IsComparable).ToDictionary(one => one.Case);
        Assert.SkipWhen(expectations.Count == 0, "Compose could start none of these cases");
        await using var lab = await LabCluster.UpAsync(3, "--managers", "1", "--no-firewall");
        // A busy machine must not look like a lost node, whose tasks would be replaced.
        await lab.Orch().RunAsync("swarm update --dispatcher-heartbeat 30s");
        await ProbeImages.LoadAsync([.. lab.Hosts.Select(lab.Orch)]);

        // No host of a lab sees this machine's /run, as no server sees a laptop's folder.
        var runner = new CaseRunner("orch", "/run",
        [
            $"PATH={Section.Folder}/Scripts:/usr/sbin:/usr/bin", $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}",
            $"ORCH={OrchBinary.Path}", $"SOCKET={lab.Socket("host1")}", $"LAB={lab.Name}", $"LAB_ROOT={lab.Root}",
        ]);
        var failures = new ConcurrentQueue<string>();
        await CaseRunner.ForEachAsync([.. expectations.Keys], async one =>
        {
            var run = await runner.RunAsync(one, expectations[one]);
            output.WriteLine($"--- {one.Name}\n{run}");
            var failure = run.IsComplete ? expectations[one].Compare(run.Results) : $"{one.Name} did not run to its end:\n{run}";
            if (failure is not null)
                failures.Enqueue(failure);
        });

        const string Advice = "To run one case: ORCH_COMPOSE_CASES=NAME ./test acceptance beside-compose";
        Assert.True(failures.IsEmpty, string.Join("\n\n", failures.Append(Advice)));
    }
}
