using Orchestrator.Shared.Streams;
using System.Net;
using System.Security.Authentication;
using System.Text;
using Orchestrator.Shared.Http;

namespace Orchestrator.Cli.Commands.Releases;

/// <summary>The directory of a release on a web server. Its files are downloaded into a temporary directory.</summary>
internal sealed class ReleaseSite : IDisposable
{
    internal static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Several times the size of the largest package.</summary>
    private const long MaxPackageBytes = 1L << 30;

    private readonly HttpClient http;
    private readonly TimeProvider time;
    private readonly DirectoryInfo downloads = Directory.CreateTempSubdirectory("orch-release-");

    internal ReleaseSite(Uri address, Shell shell)
    {
        time = shell.Time;
        Url = address.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
        // The handler follows no redirect from HTTPS to HTTP, and sends the login to no address that a redirect names.
        var handler = HttpHandlers.Create(new EnvironmentProxy(name => shell.Environment.GetValueOrDefault(name)));
        (handler.AllowAutoRedirect, handler.UseCookies) = (true, true);
        http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        http.DefaultRequestHeaders.UserAgent.ParseAdd("orch");
        if (address.UserInfo.Length > 0)
        {
            var login = Uri.UnescapeDataString(address.UserInfo) + (address.UserInfo.Contains(':') ? "" : ":");
            http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        }
    }

    /// <summary>The directory's address, without a login.</summary>
    internal string Url { get; }

    /// <summary>Returns the local path of the file.</summary>
    /// <exception cref="CommandException">The server cannot be reached, lacks the file, or does not send all of it.</exception>
    internal async Task<string> DownloadAsync(string name, CancellationToken stop)
    {
        var url = $"{Url}/{Uri.EscapeDataString(name)}";
        var path = Path.Combine(downloads.FullName, name);
        var limit = name.StartsWith(ReleaseIndex.Checksums, StringComparison.Ordinal) ? InputFile.MaxBytes : MaxPackageBytes;
        using var idle = new CancellationTokenSource(IdleTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, idle.Token);
        try
        {
            using var response = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (response.StatusCode != HttpStatusCode.OK)
                throw new CommandException($"{url} cannot be downloaded: {Describe(response)}");
            await using var body = await response.Content.ReadAsStreamAsync(either.Token);
            await using var file = new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.Read);
            var chunk = new byte[1 << 16];
            while (await body.ReadAsync(chunk, either.Token) is > 0 and var count)
            {
                if (Math.Max(file.Position + count, response.Content.Headers.ContentLength ?? 0) > limit)
                    throw new CommandException($"{url} cannot be downloaded: it is larger than {limit >> 20} MiB");
                await file.WriteAsync(chunk.AsMemory(0, count), stop);
                idle.CancelAfter(IdleTimeout);
            }
            return path;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new CommandException($"{url} cannot be downloaded: the server sent nothing for {IdleTimeout.TotalSeconds:F0} s");
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            var reason = e.InnerException is AuthenticationException or IOException ? e.InnerException.Message : e.Message;
            throw new CommandException($"{url} cannot be downloaded: {reason}");
        }
    }

    public void Dispose()
    {
        http.Dispose();
        downloads.Delete(recursive: true);
    }

    private static string Describe(HttpResponseMessage response) =>
        response.Headers.Location is { IsAbsoluteUri: true, Scheme: "http" } && response.RequestMessage?.RequestUri?.Scheme == "https"
            ? "the server redirects from HTTPS to plain HTTP"
            : $"the server responded with {(int)response.StatusCode} {response.ReasonPhrase}";
}
