using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Compose.Values;

/// <summary>Percentages in stack files and flags.</summary>
internal static class Percentages
{
    internal static Parsed<int> ParseInteger(string text) => Percentage.ParseInteger(text) is { } percent
        ? percent
        : Parsed<int>.Not($"'{text}' is not a whole percentage from 0% to 100%: write it as in 10%");

    internal static Parsed<double> ParseShare(string text) => Percentage.ParseShare(text) is { } share
        ? share
        : Parsed<double>.Not($"'{text}' is not a percentage from 0% to 100%: write it as in 5% or 0.5%");
}
