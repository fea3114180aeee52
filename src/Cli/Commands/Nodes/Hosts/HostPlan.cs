using System.Globalization;
using Orchestrator.Cli.Commands.Releases;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>Decides whether a host can become a node, and whether orch has to be installed there.</summary>
/// <param name="Problems">Error messages; empty if it can.</param>
internal sealed record HostPlan(IReadOnlyList<string> Problems, bool Installs)
{
    private const long MinFreeBytes = 1L << 30;

    internal static HostPlan Create(RemoteHostFacts host, PackagePlan package)
    {
        var problems = new List<string>();
        if (host.Lacking.Length > 0)
            problems.Add($"programs that the installation needs are missing: install {string.Join(", ", host.Lacking)}");
        if (package.Problem is not null && !host.Packaged)
            problems.Add(package.Problem);
        if (KernelOf(host.Kernel) < HostPlatform.OldestKernel)
            problems.Add($"its kernel {host.Kernel} is older than {HostPlatform.OldestKernel}");
        if (!host.Systemd)
            problems.Add("it does not run systemd: install and start orch there yourself, then use 'orch swarm join'");
        if (host.FreeBytes < MinFreeBytes)
            problems.Add(
                string.Create(CultureInfo.InvariantCulture,
                    $"only {host.FreeBytes >> 20} MiB are free in /var/lib, and {MinFreeBytes >> 20} are needed"));
        // An interrupted installation leaves its package unfinished, or without a running daemon.
        var resumes = package.File is { Format: not null } file && (host.IsUnfinished || (!host.Active && file.Version == host.Version));
        if (host.Packaged && !host.Active && !resumes)
            problems.Add("orch is installed there, but its daemon is not running: run 'systemctl start orch' there");
        problems.AddRange(host.Busy.Select(port => $"another program uses port {port}, which nodes need"));
        // A package is the administrator's choice, and nodes of different releases work together.
        return new HostPlan(problems, Installs: (!host.Packaged || resumes) && !package.IsRunning);
    }

    /// <summary>Reads the numbers at the start of a release such as <c>6.1.0-37-amd64</c>.</summary>
    private static Version KernelOf(string release)
    {
        var numbers = release.Split('.', '-', '+').TakeWhile(n => int.TryParse(n, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            .Take(2).ToList();
        return numbers.Count == 2 ? new Version(string.Join('.', numbers)) : new Version(0, 0);
    }
}
