using System.CommandLine;
using System.Globalization;
using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>The flags of <c>orch build</c> about its RUN steps, its cache and what it may use besides the context.</summary>
internal sealed class BuildSettings
{
    private readonly Option<string[]> addHost = Flags.List("--add-host", "Add a custom host-to-IP mapping (\"host:ip\")", "list");
    private readonly Option<string[]> allow = Flags.List(
        "--allow", "Allow extra privileges for RUN instructions: network.host, security.insecure", "list");
    private readonly Option<string?> cgroupParent = Flags.Text("--cgroup-parent", "Set the parent cgroup for RUN instructions");
    private readonly Option<string?> cpuPeriod = Flags.Text("--cpu-period", "Limit the CPU CFS (Completely Fair Scheduler) period", "int");
    private readonly Option<string?> cpuQuota = Flags.Text("--cpu-quota", "Limit the CPU CFS (Completely Fair Scheduler) quota", "int");
    private readonly Option<string?> cpuShares = Flags.Text("--cpu-shares", "CPU shares (relative weight)", "int", "-c");
    private readonly Option<string?> cpusetCpus = Flags.Text("--cpuset-cpus", "CPUs in which to allow execution (0-3, 0,1)");
    private readonly Option<string?> cpusetMems = Flags.Text("--cpuset-mems", "MEMs in which to allow execution (0-3, 0,1)");
    private readonly Option<bool> forceRm = Flags.Switch("--force-rm", "No effect: intermediate containers are always removed");
    private readonly Option<string?> isolation = Flags.Text("--isolation", "Container isolation technology: default");
    private readonly Option<string?> memory = Flags.Text("--memory", "Memory limit", "bytes", "-m");
    private readonly Option<string?> memorySwap = Flags.Text(
        "--memory-swap", "Swap limit equal to memory plus swap: '-1' to enable unlimited swap", "bytes");
    private readonly Option<string?> network = Flags.Text(
        "--network", "Set the networking mode for the RUN instructions: default, none, host or a network's name");
    private readonly Option<string[]> attest = Flags.List(
        "--attest", "Add an attestation that records how the image was built (format: \"type=provenance,mode=max\")", "stringArray");
    private readonly Option<string[]> platform = Flags.List(
        "--platform", "Set target platforms for build: linux/amd64,linux/arm64", "stringArray");
    private readonly Option<string?> provenance = Flags.Text(
        "--provenance", "Shorthand for \"--attest=type=provenance\": true, false, mode=min or mode=max");
    private readonly Option<bool> rm = Flags.Switch("--rm", "No effect: intermediate containers are always removed");
    private readonly Option<string?> sbom = Flags.Text("--sbom", "Not supported: orch has no SBOM scanner to list an image's packages");
    private readonly Option<string[]> securityOpt = Flags.List("--security-opt", "Security options", "strings");
    private readonly Option<string?> shmSize = Flags.Text("--shm-size", "Size of \"/dev/shm\"", "bytes");
    private readonly Option<bool> squash = Flags.Switch("--squash", "Not supported: use a final stage with COPY --from");
    private readonly Option<string[]> ulimit = Flags.List("--ulimit", "Ulimit options", "ulimit");

    internal IEnumerable<Option> All =>
    [
        addHost, allow, attest, cgroupParent, cpuPeriod, cpuQuota, cpuShares, cpusetCpus, cpusetMems, forceRm, isolation, memory,
        memorySwap, network, platform, provenance, rm, sbom,
        securityOpt, shmSize, squash, ulimit, NoOpFlags.ContentTrust,
    ];

    /// <summary>The parameters of the build request. The daemon checks them.</summary>
    internal IReadOnlyList<(string Name, string? Value)> Query(Invocation call) =>
    [
        ("extrahosts", List(call.Get(addHost)?.Select(h => h.Contains(':', StringComparison.Ordinal) ? h : h.Replace('=', ':')))),
        ("allow", List(call.Get(allow))),
        ("cgroupparent", call.Get(cgroupParent)),
        ("cpuperiod", call.Get(cpuPeriod)),
        ("cpuquota", call.Get(cpuQuota)),
        ("cpushares", call.Get(cpuShares)),
        ("cpusetcpus", call.Get(cpusetCpus)),
        ("cpusetmems", call.Get(cpusetMems)),
        ("isolation", call.Get(isolation)),
        ("memory", Bytes(call, memory)),
        ("memswap", call.Get(memorySwap) == "-1" ? "-1" : Bytes(call, memorySwap)),
        ("networkmode", call.Get(network)),
        .. Attestations(call),
        ("securityopt", List(call.Get(securityOpt))),
        ("shmsize", Bytes(call, shmSize)),
        ("squash", call.Get(squash) ? "1" : null),
        ("ulimits", Ulimits([.. (call.Get(ulimit) ?? []).Select(FlagValues.Ulimit)])),
    ];

    /// <summary>The same parameters for a build of a stack file.</summary>
    internal static IReadOnlyList<(string Name, string? Value)> Query(ComposeBuild build) =>
    [
        ("extrahosts", List(build.Steps.Hosts)),
        ("allow", List(build.Steps.Entitlements)),
        ("networkmode", build.Steps.Network),
        ("provenance", build.Provenance),
        ("shmsize", build.Steps.ShmSize?.ToString(CultureInfo.InvariantCulture)),
        ("ulimits", Ulimits(build.Steps.Ulimits)),
    ];

    /// <summary>The platforms to build for, as the user wrote them.</summary>
    internal IEnumerable<string> Platforms(Invocation call) => (call.Get(platform) ?? []).SelectMany(p => p.Split(','));

    /// <summary>The attestations that the image gets. As with buildx, a multi-platform image gets a provenance attestation.</summary>
    private IEnumerable<(string Name, string? Value)> Attestations(Invocation call)
    {
        string? attestedProvenance = null;
        foreach (var text in call.Get(attest) ?? [])
        {
            var type = FlagFields.Split("--attest", text).FindLast(one => one.Key == "type")?.Value
                ?? throw new CommandException($"--attest {text}: write type=provenance and its parameters");
            if (type == "provenance")
                attestedProvenance = text;
            else
                yield return ("sbom", text);
        }

        yield return ("sbom", call.Get(sbom));
        yield return ("provenance", call.Get(provenance) ?? attestedProvenance ?? "mode=min,inline-only=true");
    }

    internal static string? List(IEnumerable<string>? given) =>
        given?.ToList() is { Count: > 0 } list ? Encoding.UTF8.GetString(ModelJson.Write<IReadOnlyList<string>>(list)) : null;

    private static string? Ulimits(IReadOnlyList<Ulimit> limits) =>
        limits.Count > 0 ? Encoding.UTF8.GetString(ModelJson.Write(limits)) : null;

    private static string? Bytes(Invocation call, Option<string?> option) =>
        FlagValues.Parse(call, option, ByteSizes.Parse)?.ToString(CultureInfo.InvariantCulture);
}
