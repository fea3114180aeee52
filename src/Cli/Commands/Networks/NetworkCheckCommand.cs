using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Placements;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;

namespace Orchestrator.Cli.Commands.Networks;

/// <summary><c>orch network check</c>. It has the exit codes of <see cref="TraceCommand"/>.</summary>
internal static class NetworkCheckCommand
{
    /// <summary>All paths of six nodes. A longer table shows only the paths with a fault.</summary>
    private const int MaxRows = 30;

    internal static Command Create(Shell shell)
    {
        var (nodes, format) = (new Argument<string[]>("NODE") { Arity = ArgumentArity.ZeroOrMore }, PlacementOutput.Format());
        return new Command("check", "Test the cluster port, the tunnel and the packet size (MTU) between every pair of nodes").WithAction(
            shell, [format, nodes], async (call, stop) =>
        {
            var isJson = PlacementOutput.WantsJson(call, format);
            (string, string?)[] parameters = [.. (call.Get(nodes) ?? []).Select(node => ("node", (string?)node))];
            var report = await TraceCommand.PostAsync<NetworkCheckReport>(
                call, EngineClient.Query("/orch/network/check", parameters), stop);
            await (isJson ? PlacementOutput.WriteJsonAsync(call, report) : WriteAsync(call, report));
            await call.WarnAsync(report.MissingNodes.Select(node => $"WARNING: {node.Hostname} was not checked: {node.Problem}"));
            return TraceCommand.ExitCode(report.Verdict);
        });
    }

    private static bool HasFault(NodePathReport path) =>
        path.ClusterPort == TraceStatus.Failed || path.Tunnel is TraceStatus.Failed or TraceStatus.Warning;

    private static string Cell(TraceStatus status) =>
        status switch { TraceStatus.Unknown => "-", TraceStatus.Warning => "MTU too large", _ => status.ToWireName() };

    private static string Time(double? milliseconds) => milliseconds?.ToString("0.00 'ms'", CultureInfo.InvariantCulture) ?? "-";

    private static async Task WriteAsync(Invocation call, NetworkCheckReport report)
    {
        var shown = report.Paths.Where(path => report.Paths.Count <= MaxRows || HasFault(path))
            .OrderBy(path => path.From, StringComparer.Ordinal).ThenBy(path => path.To, StringComparer.Ordinal).Take(MaxRows).ToList();
        await PlacementOutput.WriteTableAsync<NodePathReport>(call, shown,
            new("From", "FROM", path => path.From), new("To", "TO", path => path.To),
            new("ClusterPort", "CLUSTER PORT", path => Cell(path.ClusterPort))
            {
                Severity = path => TraceCommand.SeverityOf(path.ClusterPort),
            },
            new("Tunnel", "TUNNEL", path => Cell(path.Tunnel)) { Severity = path => TraceCommand.SeverityOf(path.Tunnel) },
            new("MaxPacket", "MAX PACKET", path => path.MaxPacket?.ToString(CultureInfo.InvariantCulture) ?? "-"),
            new("RoundTrip", "ROUND TRIP", path => Time(path.RoundTripMilliseconds)));
        await TraceCommand.WriteHopsAsync(call.Shell, [.. report.Findings.Take(MaxRows)]);
        var lines = new List<string>(report.Findings.Count > 0 ? [""] : []);
        var (faulty, paths) = (report.Paths.Count(HasFault), Humanized.Count(report.Paths.Count, "path"));
        lines.Add(report.Nodes == 1 ? "The cluster has only one node, so there is nothing to test."
            : faulty > 0 ? $"Faults on {faulty} of {paths}."
            : report.Verdict == TraceVerdict.Passes ? $"All {paths} work."
            : $"No fault on {paths}, but some nodes were not checked.");
        if (shown.Count < report.Paths.Count || report.Findings.Count > MaxRows)
        {
            lines.Add($"The longest round trip is {Time(report.Paths.Max(path => path.RoundTripMilliseconds))}. --format json lists all paths and findings.");
        }

        if (report.OmittedPairs > 0)
            lines.Add(
                $"{Humanized.Count(report.OmittedPairs, "more pair")} not tested. For more of one node's pairs: orch network check NODE");
        foreach (var line in lines)
            await call.Shell.Out.WriteLineAsync(line);
    }
}
