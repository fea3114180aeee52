using System.CommandLine;
using Orchestrator.Cli.Commands.Routes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Cli.Commands.Swarms;

/// <summary>Settings of the cluster that <c>swarm init</c> and <c>swarm update</c> share.</summary>
internal sealed class SwarmSpecFlags
{
    private readonly Option<string[]> externalCa = Flags.List(
        "--external-ca", "Specifications of one or more certificate signing endpoints", "protocol=cfssl,url=URL");
    private readonly Option<string?> maxSnapshots = Flags.Text(
        "--max-snapshots", "Number of additional Raft snapshots to retain (only 0: managers keep the newest one)", "uint");
    private readonly Option<string?> interval = Flags.Text(
        "--snapshot-interval", "Number of log entries between Raft snapshots (default 10000)", "uint");
    private readonly Option<string?> volumes = Flags.Text(
        "--volumes", "Whether a volume's data moves with its task, for volumes without their own setting (follow, local)");
    private readonly Option<string?> rebalance = Flags.Text(
        "--rebalance", "Whether tasks move automatically to a node that joins or comes back (auto, off)");
    private readonly ProxyFlags proxy = new();

    internal EncryptFlags Encrypt { get; } = new();

    internal IEnumerable<Option> All => [externalCa, maxSnapshots, interval, volumes, rebalance, .. Encrypt.All, .. proxy.All];

    /// <summary>Follows the change of the cluster's spec.</summary>
    internal async Task ReportAsync(Invocation call, CancellationToken stop)
    {
        await proxy.ReportAsync(call, stop);
        await Encrypt.WaitAsync(call, stop);
    }

    internal SwarmSpec Apply(Invocation call, SwarmSpec spec)
    {
        spec = Encrypt.Apply(call, proxy.Apply(call, spec));
        if (call.Has(externalCa))
            spec = spec with { CaConfig = spec.CaConfig with { ExternalCas = [.. call.Get(externalCa)!.Select(Authority)] } };
        if (FlagValues.OneOf(call, volumes, "follow", "local") is { } mode)
        {
            var data = mode == "follow" ? VolumeDataMode.Follow : VolumeDataMode.Local;
            spec = spec with { Orchestration = spec.Orchestration with { VolumeData = data } };
        }

        if (FlagValues.OneOf(call, rebalance, "auto", "off") is { } choice)
        {
            var moves = choice == "auto" ? RebalanceMode.Auto : RebalanceMode.Off;
            spec = spec with { Orchestration = spec.Orchestration with { Rebalance = moves } };
        }

        if (FlagValues.Count(call, maxSnapshots) is { } kept)
            spec = spec with { Raft = spec.Raft with { KeepOldSnapshots = kept } };
        return FlagValues.Count(call, interval) is { } entries ? spec with { Raft = spec.Raft with { SnapshotInterval = entries } } : spec;
    }

    private static SwarmExternalCa Authority(string text)
    {
        var fields = new FlagFields("--external-ca", text);
        var authority = new SwarmExternalCa
        {
            Protocol = fields.Get("protocol") ?? "", Url = fields.Get("url") ?? "", CaCert = fields.Get("cacert"),
        };
        fields.Check();
        return authority;
    }
}
