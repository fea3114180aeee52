using Orchestrator.Tests.Acceptance.BesideCompose;

namespace Orchestrator.Tests.Acceptance.Oracle;

/// <summary>A lab of one host that runs the scripts of <c>Cases</c>, each as a stack of its own.</summary>
internal sealed class CaseLab(LabCluster lab)
{
    private static readonly string Folder = Checkout.At(AcceptedDifferences.Folder);

    /// <summary>No host of a lab sees this machine's /run, as no server sees a laptop's folder.</summary>
    private readonly CaseRunner runner = new("orch", "/run",
    [
        "PATH=/usr/sbin:/usr/bin", $"DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}", "DOTNET_EnableWriteXorExecute=0",
        $"ORCH={lab.Program}", $"OBSERVER={OrchBinary.Path}", $"SOCKET={lab.Socket("host1")}", $"VERBS={Folder}/Scripts/verbs.sh",
    ]);

    internal static IReadOnlyList<ComposeCase> All { get; } =
    [
        .. from file in Directory.EnumerateFiles($"{Folder}/Cases").Order(StringComparer.Ordinal)
           from section in Section.Read(file)
           let script = string.Join('\n', section.Lines.Prepend(". \"$VERBS\""))
           select new ComposeCase(Path.GetFileNameWithoutExtension(file), section.Name, script),
    ];

    internal async Task PrepareAsync()
    {
        // A busy machine must not look like a lost node, whose tasks would be replaced.
        await lab.Observer().RunAsync("swarm update --dispatcher-heartbeat 30s");
        await ProbeImages.LoadAsync([lab.Observer()], Directory.GetFiles($"{Folder}/Programs"));
    }

    internal ScenarioRun Run(ComposeCase one) => async report =>
    {
        var run = await runner.RunAsync(one);
        var seen = run.Results.Select(result => result.Split(':', 2)).ToDictionary(fields => fields[0], fields => fields[1].Trim());
        await report(new("case", seen, () => ProblemCodes.ReadAsync(lab.Observer(), one.Name))
        {
            Stop = run.IsComplete ? null : $"after {seen.Keys.LastOrDefault("its start")}", Log = run.Log,
        });
    };
}
