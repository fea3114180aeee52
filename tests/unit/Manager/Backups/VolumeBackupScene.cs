using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Backups;

/// <summary>
/// The services <c>shop_db</c> and <c>prod_db</c> each write the volumes <c>data</c> and <c>log</c> of their stacks, which have backups.
/// The deployer <c>ci</c> has the stack <c>shop</c>.
/// </summary>
internal static class VolumeBackupScene
{
    internal static async Task<UserScene> CreateAsync(params string[] grants)
    {
        var scene = await UserScene.CreateAsync(grants);
        foreach (var stack in new[] { "shop", "prod" })
        {
            await scene.AdminAsync("POST", "/secrets/create", $"{{'Name':'{stack}-password','Data':'{Base64($"password of {stack}")}'}}");
            await scene.AdminAsync("PUT", $"/orch/stacks/{stack}", Stack(stack, $"{stack}-password"));
        }

        scene.Converge();
        return scene;
    }

    internal static string Base64(string text) => Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(text));

    internal static string Stack(string stack, string password, string more = "")
    {
        var label = $"'com.docker.stack.namespace':'{stack}'";
        string Mount(string name) => $"{{'Type':'volume','Source':'{stack}_{name}','Target':'/{name}','VolumeOptions':{{'Labels':"
            + $"{{{label},'orch.backup.to':'/backups/{stack}','orch.backup.password':'{password}'{more}}}}}}}";
        return UserScene.Stack($"{{'Name':'{stack}_db','Labels':{{{label}}},"
            + $"'TaskTemplate':{{'ContainerSpec':{{'Image':'db:1','Mounts':[{Mount("data")},{Mount("log")}]}}}}}}");
    }

    /// <summary>The nodes obey, and put the data of each epoch in place.</summary>
    internal static void Converge(this UserScene scene)
    {
        for (var round = 0; round < 6; round++)
        {
            scene.Scene.Advance(5);
            scene.Scene.Settle(ApplyRules.Newest);
            scene.Scene.Obey();
        }

        scene.Do(new ReportVolumes([]) { At = scene.Scene.Now }); // the nodes' reports have older rules
    }

    /// <summary>The node of the volume's restore reports the end of its download, and the leader plans.</summary>
    internal static void Download(this UserScene scene, string name, string? error = null)
    {
        var volume = scene.State.Volumes[name];
        var report = new VolumeReport
        {
            Name = name, Id = volume.Id, Epoch = volume.Epoch,
            Restore = volume.Restore! with { IsDownloaded = error is null, Error = error },
        };
        scene.Do(new ReportVolumes([new(volume.Restore.Node!.Value, report)]) { At = scene.Scene.Now });
        scene.Converge();
    }

    internal static OwnedVolume Volume(this UserScene scene, string name) => scene.State.Volumes[name];
}
