using System.Text;
using Orchestrator.Cli.Client;
using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Commands.Logs;

/// <summary>Follows the frames of one search, for the sentence that says what was searched.</summary>
internal sealed class SearchResult
{
    private string? scope;
    private long matches;

    /// <summary>False for the frame that is not printed.</summary>
    /// <exception cref="EngineException">The manager has ignored the search.</exception>
    internal bool Take(int kind, ReadOnlyMemory<byte> text)
    {
        if (kind == LogFrames.ScopeKind)
        {
            scope = Encoding.UTF8.GetString(text.Span).TrimEnd();
            return false;
        }

        if (scope is null)
            throw NotSearched();
        matches += kind == LogFrames.NoticeKind ? 0 : 1;
        return true;
    }

    internal static EngineException NotSearched() => new(501, "--grep needs orch 0.13.0 on the manager: upgrade it, or use grep", []);

    /// <exception cref="EngineException">The manager has ignored the search.</exception>
    internal string Describe() => $"{matches} {(matches == 1 ? "line" : "lines")}: {scope ?? throw NotSearched()}";
}
