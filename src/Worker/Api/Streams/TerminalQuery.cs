using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Worker.Api.Streams;

/// <summary>Reads query parameters for terminals.</summary>
internal static class TerminalQuery
{
    internal static (int Rows, int Columns) Size(ApiRequest request) => (One(request, "h"), One(request, "w"));

    /// <summary>The keys that detach the client; null or empty text means Docker's default, <c>ctrl-p,ctrl-q</c>.</summary>
    internal static DetachKeys Keys(string? text)
    {
        var (keys, error) = DetachKeys.Parse(text);
        return keys ?? throw new ApiException(400, error!);
    }

    private static int One(ApiRequest request, string name) => request.Number(name) is <= ushort.MaxValue and var number
        ? (int)number
        : throw new ApiException(400, $"query parameter '{name}' must be a number from 0 to 65535");
}
