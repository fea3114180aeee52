using System.Globalization;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Upstream;
using Orchestrator.Shared.Model;

namespace Orchestrator.Proxy.Responses;

/// <summary>Decides whether a response is compressed, and with which coding.</summary>
internal static class ResponseCompression
{
    /// <summary>A shorter body fits into one packet either way.</summary>
    internal const int MinBytes = 1_024;

    /// <summary>The compressors run on the threads that poll sockets, so they get fast levels.</summary>
    private const int BrotliQuality = 2;

    private static readonly string[] Types =
    [
        "application/json", "application/javascript", "application/x-javascript", "application/xml", "application/wasm",
        "application/x-ndjson", "application/yaml", "application/graphql", "font/ttf", "font/otf", "image/x-icon",
        "image/vnd.microsoft.icon",
    ];

    /// <summary>The lowest level whose sizes are those of other proxies.</summary>
    private static readonly ZLibCompressionOptions Gzip = new() { CompressionLevel = 4 };

    /// <summary>The gzip of no bytes (RFC 1952). <see cref="GZipStream"/> writes nothing for them.</summary>
    internal static ReadOnlySpan<byte> EmptyGzip => [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 3, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>
    /// A compressed response keeps the task's validator, so that conditional writes work. A client could therefore continue compressed
    /// bytes with a range of the task's, and gets the complete response instead.
    /// </summary>
    internal static void PrepareRequest(IHeaderDictionary headers, string accepted)
    {
        if (headers.IfRange.Count > 0 && Choose(accepted) is not null)
            (headers.IfRange, headers.Range) = (default, default);
    }

    /// <summary>Changes the response's headers, and returns the compressor; null if the body is passed on as it is.</summary>
    /// <param name="accepted">The client's <c>Accept-Encoding</c>.</param>
    /// <param name="budget">The caller returns a compressor's part of it.</param>
    /// <param name="types">See <see cref="HttpRoute.CompressTypes"/>.</param>
    internal static Stream? Begin(
        HttpResponse response, string accepted, IReadOnlyList<string>? types, Stream output, CompressionBudget budget)
    {
        var headers = response.Headers;
        if (headers.ContentEncoding.Count + headers.ContentRange.Count > 0 || response.ContentLength < MinBytes
            || !IsCompressed(headers.ContentType.ToString(), types) || HopByHop.Lists(headers.CacheControl.ToString(), "no-transform"))
            return null;
        AddVary(headers);
        if (Choose(accepted) is not { } coding || !budget.TryTake())
            return null;
        (headers.ContentEncoding, headers.AcceptRanges, response.ContentLength) = (coding, default, null);
        return coding == "br" ? new BrotliWriter(output, BrotliQuality) : new GZipStream(output, Gzip, leaveOpen: true);
    }

    internal static void AddVary(IHeaderDictionary headers)
    {
        if (!HopByHop.Lists(headers.Vary.ToString(), "Accept-Encoding"))
            headers.Vary = StringValues.Concat(headers.Vary, "Accept-Encoding");
    }

    private static string? Choose(string accepted) => (Weigh(accepted, "br"), Weigh(accepted, "gzip")) switch
    {
        (<= 0, <= 0) => null,
        var (brotli, gzip) => brotli >= gzip ? "br" : "gzip",
    };

    private static bool IsCompressed(ReadOnlySpan<char> contentType, IReadOnlyList<string>? types)
    {
        var type = (contentType.IndexOf(';') is >= 0 and var end ? contentType[..end] : contentType).Trim();
        var needsEntry = false;
        foreach (var listed in types ?? [])
        {
            var isExcluded = listed.StartsWith('!');
            if (type.Equals(listed.AsSpan(isExcluded ? 1 : 0), StringComparison.OrdinalIgnoreCase))
                return !isExcluded && IsText(type);
            needsEntry |= !isExcluded;
        }

        return !needsEntry && IsText(type);
    }

    /// <summary>Server-sent events stay open, and would each keep the memory of a compressor.</summary>
    private static bool IsText(ReadOnlySpan<char> type)
    {
        if (type.StartsWith("text/", StringComparison.OrdinalIgnoreCase))
            return !type.Equals("text/event-stream", StringComparison.OrdinalIgnoreCase);
        foreach (var known in Types)
        {
            if (type.Equals(known, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return (type.EndsWith("+json", StringComparison.OrdinalIgnoreCase) || type.EndsWith("+xml", StringComparison.OrdinalIgnoreCase))
            && !type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The coding's weight; zero if the client does not name it (RFC 9110, section 12.5.3).</summary>
    private static double Weigh(ReadOnlySpan<char> accepted, string coding)
    {
        foreach (var range in accepted.Split(','))
        {
            var item = accepted[range];
            if (HopByHop.Lists(item, coding))
            {
                var weight = item.IndexOf('=') is >= 0 and var sign ? item[(sign + 1)..].Trim() : "1";
                return double.TryParse(weight, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? number : 0;
            }
        }

        return 0;
    }
}
