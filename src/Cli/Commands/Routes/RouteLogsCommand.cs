using System.CommandLine;
using System.Globalization;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Logs;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Templates;

namespace Orchestrator.Cli.Commands.Routes;

/// <summary><c>orch route logs</c>: the access log of all proxies.</summary>
internal static class RouteLogsCommand
{
    internal static Command Create(Shell shell)
    {
        var follow = Flags.Switch("--follow", "Follow log output", "-f");
        var since = Flags.Text("--since", "Show requests since a timestamp (e.g. \"2013-01-02T13:23:37Z\") or for a time (e.g. \"42m\")");
        var tail = Flags.Text("--tail", "Number of requests to show from the end of the access log", "string", "-n");
        var format = Flags.Text("--format", "'json', or a Go template over the fields that {{json .}} shows");
        var names = RouteCommands.Names();
        return new Command("logs", "Show the access log of the routes, from all nodes")
            .WithAction(shell, [follow, since, tail, format, names], async (call, stop) =>
        {
            var template = call.Get(format) is { Length: > 0 } given ? Template.Parse(given == "json" ? "{{json .}}" : given) : null;
            var path = EngineClient.Query(
                $"{RouteQueries.All}/logs",
                [
                    ("follow", call.Get(follow) ? "1" : null),
                    ("since", TimeFlag.Unix(call.Get(since), call.Now)),
                    ("tail", call.Get(tail) == "all" ? null : FlagValues.Count(call, tail)?.ToString(CultureInfo.InvariantCulture)),
                    .. call.Get(names).SelectMany(RouteCommands.Spellings).Select(name => ("name", (string?)name)),
                ]);
            using var response = await call.Client.OpenAsync(HttpMethod.Get, path, null, stop);
            await using var stream = await response.Content.ReadAsStreamAsync(stop);
            await foreach (var json in JsonStreamReader.ReadAsync(stream, stop))
            {
                // An entry without a status is not a request: it names a node whose log could not be read.
                var entry = ModelJson.Type<AccessLogEntry>().Read(json) ?? new();
                if (entry.Status == 0)
                {
                    await call.WarnAsync([$"WARNING: {entry.Node}: {entry.Error}"]);
                    continue;
                }

                await shell.Out.Raw.WriteLineAsync(template is null
                    ? ControlCharacters.Escape(Line(entry))
                    : template.Render(TypedJson.From<AccessLogEntry>(json), shell.TemplateEscape));
                if (call.Get(follow))
                    await shell.Out.FlushAsync(stop);
            }

            return 0;
        });
    }

    /// <summary>Nine fields that spaces separate, with a dash for an empty one, and then the error if there is one.</summary>
    private static string Line(AccessLogEntry entry) => string.Create(
        CultureInfo.InvariantCulture,
        $"{entry.Time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'} {Field(entry.Node)} {Field(entry.Client)} {Field(entry.Method)} "
        + $"{Field($"{entry.Scheme}://{entry.Host}{entry.Path}")} {entry.Status} {entry.Duration.TotalMilliseconds:0.0}ms "
        + $"{Field(entry.Service)} {Field(entry.Backend)} {entry.Error}").TrimEnd();

    private static string Field(string? text) => string.IsNullOrEmpty(text) ? "-" : text.Replace(" ", "%20", StringComparison.Ordinal);
}
