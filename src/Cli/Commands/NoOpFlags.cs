using System.CommandLine;

namespace Orchestrator.Cli.Commands;

/// <summary>Docker's flags that can have no effect here. They are accepted, because scripts pass them, and their help says so.</summary>
internal static class NoOpFlags
{
    private const string OnWindows = "(no effect: it is for Windows containers)";

    internal static Option Isolation => Flags.Text("--isolation", $"Container isolation technology {OnWindows}");

    internal static Option ContentTrust =>
        Flags.Switch("--disable-content-trust",
            "Skip image verification (no effect: orch identifies images by their digests, and has no content trust)");

    /// <summary>The no-op flags of <c>service create</c> and <c>update</c>.</summary>
    internal static IEnumerable<Option> ForServices =>
        [Isolation, Flags.Text("--credential-spec", $"Credential spec for managed service account {OnWindows}")];

    /// <summary>The no-op flags of <c>run</c> and <c>create</c>.</summary>
    internal static IEnumerable<Option> ForContainers =>
    [
        ContentTrust, Isolation,
        Flags.Integer("--cpu-count", $"CPU count {OnWindows}"),
        Flags.Integer("--cpu-percent", $"CPU percent {OnWindows}"),
        Flags.Text("--io-maxbandwidth", $"Maximum IO bandwidth limit for the system drive {OnWindows}", "bytes"),
        Flags.Text("--io-maxiops", $"Maximum IOps limit for the system drive {OnWindows}", "uint"),
        Flags.Text("--kernel-memory", "Kernel memory limit (no effect: the kernel no longer has this limit)", "bytes"),
    ];
}
