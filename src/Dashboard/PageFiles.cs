using System.IO.Compression;
using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;

namespace Orchestrator.Dashboard;

/// <summary>The page's files, which are embedded compressed, as browsers take them. They hold nothing secret.</summary>
internal static class PageFiles
{
    internal const string Index = "index.html";

    private static readonly Assembly Own = typeof(PageFiles).Assembly;

    /// <summary>The files change with the release only. Development builds have new ones at any time.</summary>
    private static readonly string Tag = $"\"{Release.Version}-{Own.ManifestModule.ModuleVersionId:N}\"";

    /// <exception cref="ApiException">There is no such file.</exception>
    internal static async Task SendAsync(HttpContext http, string path)
    {
        await using var file = Own.GetManifestResourceStream(path) ?? throw new ApiException(404, $"the dashboard has no file '{path}'");
        var headers = http.Response.Headers;
        headers.ETag = Tag;
        headers.CacheControl = "no-cache"; // the browser revalidates by ETag each time, and gets 304

        // One address serves the dashboard or the login page, by the session. A 304 would keep the other one.
        if (!path.EndsWith(".html", StringComparison.Ordinal) && http.Request.Headers.IfNoneMatch == Tag)
        {
            http.Response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }

        headers.ContentType = TypeOf(path);
        headers.Vary = HeaderNames.AcceptEncoding;
        var acceptsGzip = http.Request.GetTypedHeaders().AcceptEncoding.Any(coding => coding is { Value.Value: "gzip", Quality: not 0 });
        if (acceptsGzip)
        {
            headers.ContentEncoding = "gzip";
            http.Response.ContentLength = file.Length;
        }

        await using var body = acceptsGzip ? file : new GZipStream(file, CompressionMode.Decompress);
        if (!HttpMethods.IsHead(http.Request.Method))
            await body.CopyToAsync(http.Response.Body, http.RequestAborted);
    }

    private static string TypeOf(string path) => Path.GetExtension(path) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".js" => "text/javascript; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".svg" => "image/svg+xml",
        var other => throw new InvalidOperationException($"a page file ends in '{other}', which has no content type yet"),
    };
}
