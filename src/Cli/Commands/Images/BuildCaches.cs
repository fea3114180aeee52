using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Images;

/// <summary>
/// <c>--cache-from</c> and <c>--cache-to</c> of one build. The daemon calls registries itself. A folder to read goes with the context, and
/// a cache for a folder comes back as an image with a temporary name.
/// </summary>
internal sealed class BuildCaches : IAsyncDisposable
{
    private readonly Invocation call;
    private readonly List<(string Image, CacheFolder Folder, bool IsOptional)> exports = [];

    /// <exception cref="CommandException">The flags have mistakes.</exception>
    internal BuildCaches(Invocation call, string[] from, string[] to)
    {
        this.call = call;
        var problems = new List<Problem>();
        // As with Docker's classic builder, a name alone is an image of the daemon's host.
        var images = from.Where(text => !text.Contains('=')).SelectMany(text => text.Split(',', StringSplitOptions.RemoveEmptyEntries));
        Query.Add(("cachefrom", BuildSettings.List(images)));
        foreach (var text in from.Where(text => text.Contains('=')))
            Add(CacheLocation.From, text, problems);
        foreach (var text in to)
            Add(CacheLocation.To, text, problems);
        if (problems.Count > 0)
            throw new CommandException(string.Join('\n', problems.Select(p => $"--{p}")));
    }

    /// <summary>The parameters of the build request.</summary>
    internal List<(string Name, string? Value)> Query { get; } = [];

    /// <summary>The folders to send, by their names in the request.</summary>
    internal Dictionary<string, string> Folders { get; } = new(StringComparer.Ordinal);

    /// <summary>Copies the new caches from the daemon into their folders, after the build has succeeded.</summary>
    internal async Task SaveAsync(CancellationToken stop)
    {
        foreach (var (image, folder, isOptional) in exports)
            await SaveAsync(image, folder, isOptional, stop);
    }

    /// <summary>Removes the temporary images, also after a build that has failed.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var (image, _, _) in exports)
        {
            try
            {
                await call.Client.SendAsync(HttpMethod.Delete, $"/images/{image}", CancellationToken.None);
            }
            catch (EngineException e) when (e.Status == 404)
            {
                // The build ended before it had made this cache.
            }
        }
    }

    private async Task SaveAsync(string image, CacheFolder folder, bool isOptional, CancellationToken stop)
    {
        try
        {
            await using var alone = await folder.LockAsync(call.Shell.Time, stop);
            using var response = await call.Client.OpenAsync(HttpMethod.Get, $"/images/get?names={image}", null, stop);
            await using var archive = await response.Content.ReadAsStreamAsync(stop);
            await Task.Run(() => folder.Add(archive, stop), stop);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var failure = $"--cache-to: the cache cannot be written to {folder.Root}: {e.Message}";
            await call.Shell.Error.WriteLineAsync(isOptional ? $"WARNING: {failure}" : throw new CommandException(failure));
        }
    }

    private void Add(string flag, string text, List<Problem> problems)
    {
        var fields = CacheLocation.Fields(text);
        if (CacheLocation.Read(flag, fields.GetValueOrDefault("type"), fields, problems) is not { } location)
            return;
        if (location.Kind != CacheKind.Folder)
        {
            Query.Add((flag, text));
            return;
        }

        var folder = new CacheFolder(Path.GetFullPath(location.Name, call.Shell.Folder), fields.GetValueOrDefault("tag", "latest"))
        {
            Resets = fields.GetValueOrDefault("reset") is "true" or "1",
        };
        if (flag == CacheLocation.To)
        {
            exports.Add(($"orch-build-cache:{Guid.NewGuid():N}", folder, location.IsOptional));
            Query.Add((flag, $"type=local,dest={exports[^1].Image},mode={(location.HasAllStages ? "max" : "min")}"));
        }
        else if (Directory.Exists(folder.Root) && (location.Digest.Length > 0 ? location.Digest : folder.Find()) is { } digest)
        {
            var name = $"folder {location.Name}"; // no stage or image has a space in its name
            Folders[name] = folder.Root;
            Query.Add((flag, $"type=local,src={name},digest={digest}"));
        }
        else
        {
            call.Shell.Error.WriteLine($"WARNING: {folder.Root} has no cache with the tag {folder.Tag}");
        }
    }
}
