using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Backups;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>A <see cref="VolumeBackupScene"/> in which <c>ci</c> is the deployer of <c>pr*</c>, which also matches <c>prod</c>.</summary>
internal static class PreviewScene
{
    internal const string Expires = "'ExpireAfter':'7.00:00:00'";

    internal static async Task<UserScene> CreateAsync(params string[] grants)
    {
        var scene = await VolumeBackupScene.CreateAsync();
        var user = scene.User("ci");
        var spec = user.Spec with { Stacks = ["pr*"], Grants = [.. grants.Select(UserGrants.Normalize)] };
        Assert.Null(scene.Propose(new UpdateUser(user.Id, user.Version.Index, spec) { At = scene.Scene.Now }).Refusal);
        return scene;
    }

    internal static string Label(string stack) => $"'com.docker.stack.namespace':'{stack}'";

    /// <summary>The member of a container that mounts these volumes of the stack.</summary>
    internal static string Mounting(string stack, params string[] keys) => "'Mounts':[" + string.Join(',', keys.Select(key =>
        $"{{'Type':'volume','Source':'{stack}_{key}','Target':'/{key}','VolumeOptions':{{'Labels':{{{Label(stack)}}}}}}}")) + "]";

    /// <summary>The service <c>STACK_web</c>; see <see cref="UserScene.Service"/>.</summary>
    internal static string Web(string stack, string container = "", string task = "", string service = "", string image = "web:1") =>
        UserScene.Service(container, task, service, image).Replace("'Name':'shop_web'", $"'Name':'{stack}_web'", StringComparison.Ordinal)
            .Replace(UserScene.Shop, Label(stack), StringComparison.Ordinal);

    internal static string Preview(string service, string more = Expires) => $"{{'Services':[{service}],{more}}}";
}
