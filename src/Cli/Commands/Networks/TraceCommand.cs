using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Placements;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Networks;

/// <summary><c>orch network trace</c>. The exit code is 0 for passes, 2 for degraded, 3 for fails and 4 for unconfirmed.</summary>
internal static class TraceCommand
{
    private const int StatusWidth = 9;
    private const int KindWidth = 12;

    internal static Command Create(Shell shell)
    {
        var (from, to, format) = (Flags.One("FROM"), Flags.One("TO[:PORT[/udp]]"), PlacementOutput.Format());
        return new Command(
            "trace", "Trace a connection from a container, task, service or node: where it goes, or why it fails").WithAction(
            shell, [format, from, to], async (call, stop) =>
        {
            var isJson = PlacementOutput.WantsJson(call, format);
            var report = await PostAsync<TraceReport>(
                call, EngineClient.Query("/orch/network/trace", ("from", call.Get(from)), ("to", call.Get(to))), stop);
            await (isJson ? PlacementOutput.WriteJsonAsync(call, report) : WriteAsync(shell, report));
            return ExitCode(report.Verdict);
        });
    }

    internal static Task<T> PostAsync<T>(Invocation call, string path, CancellationToken stop) =>
        call.Client.SendRawAsync(HttpMethod.Post, path, body: null, bytes => ModelJson.Read<T>(bytes), stop);

    internal static int ExitCode(TraceVerdict verdict) =>
        verdict switch { TraceVerdict.Passes => 0, TraceVerdict.Degraded => 2, TraceVerdict.Fails => 3, _ => 4 };

    internal static Severity SeverityOf(TraceStatus status) => status switch
    {
        TraceStatus.Ok => Severity.Good,
        TraceStatus.Warning => Severity.Busy,
        TraceStatus.Failed => Severity.Bad,
        _ => Severity.Faint,
    };

    /// <summary>Writes one line for each hop, and one more for its fix. A fix is not wrapped, so that it can be copied.</summary>
    internal static async Task WriteHopsAsync(Shell shell, IReadOnlyList<TraceHop> hops)
    {
        var nodeWidth = hops.Select(hop => ControlCharacters.Escape(hop.Node).Length).DefaultIfEmpty().Max() + 2;
        string? backend = null;
        foreach (var hop in hops)
        {
            if (hop.Backend is not null && hop.Backend != backend)
                await shell.Out.WriteLineAsync($"  backend {hop.Backend}");
            backend = hop.Backend;
            var indent = backend is null ? "" : "    ";
            var status = hop.Status.ToWireName().PadRight(StatusWidth);
            var head = indent + (shell.Screen?.Paint(status, SeverityOf(hop.Status)) ?? status) + hop.Kind.ToWireName().PadRight(KindWidth)
                + ControlCharacters.Escape(hop.Node).PadRight(nodeWidth);
            var margin = new string(' ', indent.Length + StatusWidth + KindWidth + nodeWidth);
            var text = ControlCharacters.Escape(hop.Text);
            foreach (var line in shell.Screen is { } screen ? WordWrap.Lines(text, Math.Max(screen.Columns - margin.Length, 20)) : [text])
            {
                await shell.Out.Raw.WriteLineAsync(head + line);
                head = margin;
            }

            if (hop.Fix is { } fix)
                await shell.Out.Raw.WriteLineAsync($"{margin}fix: {ControlCharacters.Escape(fix)}");
        }
    }

    private static async Task WriteAsync(Shell shell, TraceReport report)
    {
        await shell.Out.WriteLineAsync($"From {report.From} to {report.To}");
        await shell.Out.WriteLineAsync();
        await WriteHopsAsync(shell, report.Hops);
        await shell.Out.WriteLineAsync();
        var cause = report.Cause is { } hop ? $" ({hop.Kind.ToWireName()} on {hop.Node})" : "";
        await shell.Out.WriteLineAsync(report.Verdict switch
        {
            TraceVerdict.Passes => "The connection works.",
            TraceVerdict.Degraded => $"The connection works only in part{cause}.",
            TraceVerdict.Fails => $"The connection fails{cause}.",
            _ => "No fault was found, but the connection is not confirmed.",
        });
    }
}
