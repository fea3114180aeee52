using System.Text;
using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Follows the frames of one search, for the sentence that says what was searched.</summary>
internal sealed class SearchResult
{
    private string? scope;
    private long matches;

    /// <summary>False for the frame that is not printed.</summary>
    internal bool Take(int kind, ReadOnlyMemory<byte> text)
    {
        if (kind == LogFrames.ScopeKind)
        {
            scope = Encoding.UTF8.GetString(text.Span).TrimEnd();
            return false;
        }

        matches += kind == LogFrames.NoticeKind ? 0 : 1;
        return true;
    }

    internal string Describe() => $"{matches} {(matches == 1 ? "line" : "lines")}: {scope}";
}
