using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>Amounts of memory in stack files and flags.</summary>
internal static class ByteSizes
{
    internal static Parsed<long> Parse(string text) =>
        ByteSize.Parse(text, "an amount of memory", out var problem) is { } bytes ? bytes : Parsed<long>.Not(problem);
}
