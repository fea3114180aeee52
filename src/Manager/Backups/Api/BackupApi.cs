using Orchestrator.Manager.Api;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Backups.Api;

/// <summary><c>/orch/swarm/backup</c>, <c>/orch/swarm/restore</c>, <c>/orch/swarm/resume</c> and <c>/orch/swarm/takeover</c>.</summary>
internal sealed class BackupApi(ISwarmNode node, ClusterAccess access)
{
    internal void Map(ApiRouter router)
    {
        router.MapFault(failure => failure is BackupException refused ? new ApiException(400, refused.Message, inner: refused) : null);
        router.Map("POST", "/orch/swarm/backup", Permission.Admin, BackUpAsync);
        router.Map("POST", "/orch/swarm/restore", Permission.Admin, RestoreAsync);
        router.Map("POST", "/orch/swarm/resume", Permission.Admin, ResumeAsync);
        router.Map("POST", "/orch/swarm/takeover", Permission.Admin, TakeOverAsync);
    }

    private async Task ResumeAsync(ApiRequest request)
    {
        await access.ProposeAsync(new ResumeSwarm { At = access.Now }, request);
        await request.ReplyAsync(200);
    }

    private async Task TakeOverAsync(ApiRequest request) =>
        await request.ReplyAsync(await node.TakeOverAsync(await request.StrictBodyAsync<TakeoverRequest>(), request.Stop));

    private async Task BackUpAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<SwarmBackupRequest>();
        var file = await SwarmBackup.MakeAsync(access.Manager, new(wanted.Passphrase, wanted.Key), access.Now, request.Stop);
        request.Http.Response.ContentType = "application/octet-stream";
        request.Http.Response.ContentLength = file.Length;
        await request.Http.Response.Body.WriteAsync(file, request.Stop);
    }

    private async Task RestoreAsync(ApiRequest request)
    {
        request.BodyLimit = BackupFile.MaxBytes / 3 * 4 + (1 << 20); // base64, and the other members
        await request.ReplyAsync(await node.RestoreAsync(await request.StrictBodyAsync<SwarmRestoreRequest>(), request.Stop));
    }
}
