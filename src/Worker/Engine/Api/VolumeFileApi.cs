using System.Globalization;
using Orchestrator.Linux;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Images.Archives;
using Orchestrator.Worker.Volumes;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The files of this host's volumes. The daemon wraps these routes: it finds the node, and checks deployers.</summary>
internal sealed class VolumeFileApi(VolumeStore volumes)
{
    private long copies;

    internal void Map(ApiRouter router)
    {
        router.Map("GET", "/orch/volumes/{name}/stat", Permission.Exec, StatAsync);
        router.Map("GET", "/orch/volumes/{name}/archive", Permission.Exec, ReadAsync);
        router.Map("PUT", "/orch/volumes/{name}/archive", Permission.Exec, ExtractAsync);
    }

    /// <summary>It is no HEAD, so that a refusal has its message.</summary>
    private async Task StatAsync(ApiRequest request)
    {
        var path = FileApi.PathOf(request);
        await OpenAsync(request, await FindAsync(request), use: null, content =>
            request.Http.Response.Headers[FileApi.StatHeader] = FileApi.Header(content.Stat(path)));
        await request.ReplyAsync(204);
    }

    private async Task ReadAsync(ApiRequest request)
    {
        var (path, response) = (FileApi.PathOf(request), request.Http.Response);
        FileApi.AllowBlocking(request);
        await OpenAsync(request, await FindAsync(request), use: null, content => content.Read(path, stat =>
        {
            response.ContentType = "application/x-tar";
            response.Headers[FileApi.StatHeader] = FileApi.Header(stat);
            return response.Body;
        }, request.Stop));
    }

    /// <summary>Creates a missing volume, as a container would. <c>stack</c> names the stack that a new one belongs to.</summary>
    private async Task ExtractAsync(ApiRequest request)
    {
        var (path, upload) = (FileApi.PathOf(request), ReadOwner(request.Query("owner")));
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        if (request.Query("stack") is { Length: > 0 } stack)
            labels[StackSpec.NamespaceLabel] = stack;
        var volume = await volumes.CreateAsync(new VolumeCreateRequest { Name = request.Argument("name"), Labels = labels }, request.Stop);
        FileApi.AllowBlocking(request);
        await OpenAsync(request, volume.Volume, new VolumeUse(path, ReadOnly: false), content =>
        {
            using var archive = Compression.OpenForward(new BufferedStream(request.Http.Request.Body, 64 * 1024), "the archive");
            content.Extract(path, upload, archive, request.Stop);
        });
        await request.ReplyAsync(200);
    }

    private async Task<StoredVolume> FindAsync(ApiRequest request) =>
        (await volumes.FindAsync(request.Argument("name"), request.Stop))?.Volume
        ?? throw VolumeException.NotFound(request.Argument("name"));

    /// <summary>Uses the volume as a container does, so that it is neither removed nor moved under the copy.</summary>
    /// <param name="use">Null: the copy only reads.</param>
    private async Task OpenAsync(ApiRequest request, StoredVolume volume, VolumeUse? use, Action<VolumeContent> copy)
    {
        var (name, user) = (volume.Name, $"volume-cp-{Interlocked.Increment(ref copies)}");
        try
        {
            await volumes.HoldAsync(new VolumeCreateRequest { Name = name }, user, CancellationToken.None);
            var data = await volumes.MountAsync(name, user, use, fill: null);
            using var root = await Task.Run(() => FileOps.OpenDirectory(use is null ? data : volumes.OpenForWriter(name, data)));

            // A user that is no container cannot be frozen, so it holds up standby copies and backups. A reader need not do that.
            if (use is null && volume.IsDirectory)
                await volumes.UnmountAsync(name, user, use);
            await Task.Run(() => copy(new VolumeContent(name, root)), request.Stop);
        }
        catch (LinuxException failure)
        {
            throw new VolumeException(VolumeFault.Failed, $"copy files of volume {name}: {failure.Message}", failure);
        }
        finally
        {
            await volumes.UnmountAsync(name, user, use);
            await volumes.ReleaseAsync([name], user);
        }
    }

    private static VolumeUpload ReadOwner(string? text) => text?.Split(':') switch
    {
        null => new(),
        ["archive"] => new() { KeepsOwners = true },
        [var user, var group] when ReadId(user) is { } uid && ReadId(group) is { } gid => new() { Owner = (uid, gid) },
        _ => throw new ApiException(400, $"query parameter 'owner' must be UID:GID or archive, not '{text}'"),
    };

    private static uint? ReadId(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id != uint.MaxValue ? id : null;
}
