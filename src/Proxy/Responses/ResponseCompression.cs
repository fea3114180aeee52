using System.Globalization;
using System.IO.Compression;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Orchestrator.Proxy.Upstream;

namespace Orchestrator.Proxy.Responses;

/// <summary>Decides whether a response is compressed, and with which coding.</summary>
internal static class ResponseCompression
{
    /// <summary>A shorter body fits into one packet either way.</summary>
    internal const int MinBytes = 1_024;

    private static readonly string[] Types =
    [
        "application/json", "application/javascript", "application/x-javascript", "application/xml", "application/wasm",
        "application/x-ndjson", "application/yaml", "application/graphql", "font/ttf", "font/otf", "image/x-icon",
        "image/vnd.microsoft.icon",
    ];

    /// <summary>The compressors run on the threads that poll sockets, so they get fast levels. Browsers take Brotli.</summary>
    private static readonly BrotliCompressionOptions Brotli = new() { Quality = 2 };

    private static readonly ZLibCompressionOptions Gzip = new() { CompressionLevel = 1 };

    /// <summary>Changes the response's headers, and returns the compressor; null if the body is passed on as it is.</summary>
    /// <param name="accepted">The client's <c>Accept-Encoding</c>.</param>
    internal static Stream? Begin(HttpResponse response, string accepted, Stream output)
    {
        var headers = response.Headers;
        if (headers.ContentEncoding.Count + headers.ContentRange.Count > 0 || response.ContentLength < MinBytes
            || !IsText(headers.ContentType.ToString()) || HopByHop.Lists(headers.CacheControl.ToString(), "no-transform"))
            return null;
        if (!HopByHop.Lists(headers.Vary.ToString(), "Accept-Encoding"))
            headers.Vary = StringValues.Concat(headers.Vary, "Accept-Encoding");
        var (brotli, gzip) = (Weigh(accepted, "br"), Weigh(accepted, "gzip"));
        if (brotli <= 0 && gzip <= 0)
            return null;

        // These are other bytes than the task's, so its ranges and its strong validator do not hold (RFC 9110, section 8.8.3.3).
        (headers.ContentEncoding, headers.AcceptRanges, response.ContentLength) = (brotli >= gzip ? "br" : "gzip", default, null);
        if (headers.ETag.ToString() is ['"', ..] strong)
            headers.ETag = $"W/{strong}";
        return brotli >= gzip ? new BrotliStream(output, Brotli, leaveOpen: true) : new GZipStream(output, Gzip, leaveOpen: true);
    }

    /// <summary>Server-sent events stay open, and would each keep the memory of a compressor.</summary>
    private static bool IsText(ReadOnlySpan<char> contentType)
    {
        var type = (contentType.IndexOf(';') is >= 0 and var end ? contentType[..end] : contentType).Trim();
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
