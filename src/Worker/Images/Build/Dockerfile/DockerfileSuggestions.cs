using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Build.Dockerfile;

/// <summary>Suggests the word that a misspelt word of a Dockerfile probably means.</summary>
internal static class DockerfileSuggestions
{
    /// <summary>Returns <c> (did you mean WORD?)</c>, or nothing if no word is near.</summary>
    internal static string Suggest(string written, IEnumerable<string> words, string before = "") =>
        Spelling.Nearest(written, words) is { } near ? $" (did you mean {before}{near}?)" : "";
}
