using System.Globalization;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Hijacking;

namespace Orchestrator.Worker.Engine.Api.Streams;

/// <summary>Reads query parameters for terminals.</summary>
internal static class TerminalQuery
{
    internal static (int Rows, int Columns) Size(ApiRequest request) =>
        (One(request.Query("h"), "height"), One(request.Query("w"), "width"));

    /// <summary>The keys that detach the client; null or empty text means Docker's default, <c>ctrl-p,ctrl-q</c>.</summary>
    internal static DetachKeys Keys(string? text)
    {
        var (keys, error) = DetachKeys.Parse(text);
        return keys ?? throw new ApiException(400, error!);
    }

    private static int One(string? text, string name)
    {
        var isNumber = long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        return isNumber && number is >= 0 and <= ushort.MaxValue ? (int)number : throw new ApiException(
            400, $"invalid resize {name} \"{text}\": {(isNumber ? "value out of range" : "invalid syntax")}: use a number from 0 to 65535");
    }
}
