using System.CommandLine;
using System.Text;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Cli.Commands.Placements;

/// <summary>The output that <c>rebalance</c> and <c>what-if</c> share.</summary>
internal static class PlacementOutput
{
    internal static Option<string?> Format() => Flags.Text("--format", "'table', or 'json' for the entire result as one object");

    internal static bool WantsJson(Invocation call, Option<string?> format) => FlagValues.OneOf(call, format, "table", "json") == "json";

    internal static Task WriteJsonAsync<T>(Invocation call, T value) =>
        call.Shell.Out.WriteLineAsync(Encoding.UTF8.GetString(ModelJson.Write(value)));

    /// <summary>Writes a table and an empty line, or nothing without rows.</summary>
    /// <param name="columns">The last one may hold sentences.</param>
    internal static async Task WriteTableAsync<T>(Invocation call, IReadOnlyList<T> rows, params Column<T>[] columns)
    {
        if (rows.Count == 0)
            return;
        var listing = new Listing<T>(columns, [.. columns.Select(column => column.Field)])
        {
            Terminal = new() { Sentences = [columns[^1].Field] },
        };
        await call.WriteAsync(listing, rows, format: null);
        await call.Shell.Out.WriteLineAsync();
    }

    internal static string TaskName(string service, int slot) => slot > 0 ? FormattableString.Invariant($"{service}.{slot}") : service;
}
