using System.Net.Http.Headers;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Images;

namespace Orchestrator.Server.Lab;

/// <summary>Loads images into the lab's hosts, which cannot reach a registry.</summary>
internal sealed class LabImages(LabPaths paths, Shell shell)
{
    /// <summary>Opens an archive in the format of <c>image save</c>. Called once for each host.</summary>
    internal delegate Task<Stream> Source(CancellationToken stop);

    /// <summary>
    /// Finds an archive of that name, else saves the daemon's image of that name to a temporary file. Disposing the returned scope deletes
    /// that file.
    /// </summary>
    internal static async Task<(Source Open, IDisposable Scope)> FindAsync(
        string name, Shell shell, EngineClient daemon, CancellationToken stop)
    {
        var path = Path.Combine(shell.Folder, name);
        if (File.Exists(path))
            return (_ => Task.FromResult<Stream>(File.OpenRead(path)), new Scope(null));
        var copy = Path.GetTempFileName();
        var scope = new Scope(copy);
        try
        {
            using var response = await daemon.OpenAsync(HttpMethod.Get, $"/images/{EngineClient.Name(name)}/get", null, stop);
            await using var from = await response.Content.ReadAsStreamAsync(stop);
            await using (var to = new FileStream(copy, FileMode.Create, FileAccess.Write))
                await from.CopyToAsync(to, stop);
            return (_ => Task.FromResult<Stream>(File.OpenRead(copy)), scope);
        }
        catch (EngineException e)
        {
            scope.Dispose();
            throw new CommandException(
                $"there is no file {name}, and the daemon at {daemon.Address.Url} has no image of that name: {e.Message}");
        }
        catch (EngineUnreachableException e)
        {
            scope.Dispose();
            throw new CommandException(
                $"there is no file {name}, and the daemon that may have an image of that name cannot be reached: {e.Message}");
        }
        catch
        {
            scope.Dispose();
            throw;
        }
    }

    internal async Task LoadAsync(IEnumerable<string> hosts, Source source, CancellationToken stop)
    {
        var results = await Task.WhenAll(hosts.Select(async host => (host, await LoadAsync(host, source, stop))));
        foreach (var (host, text) in results)
        {
            foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                await shell.Out.WriteLineAsync($"{host}: {line}");
        }

        await shell.Out.FlushAsync(stop);
    }

    private async Task<string> LoadAsync(string host, Source source, CancellationToken stop)
    {
        using var client = new EngineClient(new EngineAddress(paths.Socket(host), "lab"));
        await using var archive = await source(stop);
        using var body = new StreamContent(archive) { Headers = { ContentType = new MediaTypeHeaderValue("application/x-tar") } };
        using var response = await client.OpenAsync(HttpMethod.Post, EngineClient.Query("/images/load", ("quiet", "1")), body, stop);
        using var text = new StringWriter();
        await ProgressStream.WriteAsync(response, new(text), stop);
        return text.ToString();
    }

    private sealed class Scope(string? file) : IDisposable
    {
        public void Dispose()
        {
            if (file is not null)
                File.Delete(file);
        }
    }
}
