using Orchestrator.Manager.Registry;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The managers' own check of a change in the registry, for a worker that skips its node's check.</summary>
public sealed class RegistryRightsTests
{
    private static readonly NodeId Worker = new("worker");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null)]
    [InlineData("orchreg-guessed")]
    public async Task A_worker_changes_no_name_without_a_token(string? secret)
    {
        var scene = await CreateAsync();
        var catalog = new RegistryCatalog(scene.Node, TimeProvider.System);
        Assert.Null((await catalog.PutAsync(Push("bank/app", null) with { Caller = null }, Stop)).Refusal);
        var before = scene.State.Repositories;

        Assert.True((await catalog.PutAsync(Push("bank/app", secret) with { Tags = ["2"] }, Stop)).IsDenied);
        var removal = new ManifestRemove { Repository = "bank/app", Reference = "1", Caller = Worker, Secret = secret };
        Assert.True((await catalog.RemoveAsync(removal, Stop)).IsDenied);
        Assert.Same(before, scene.State.Repositories);
    }

    [Fact]
    public async Task A_push_is_recorded_under_the_tokens_user_whatever_the_worker_says()
    {
        var scene = await CreateAsync();
        var (catalog, secret) = (new RegistryCatalog(scene.Node, TimeProvider.System), await PasswordAsync(scene));
        Assert.True((await catalog.PutAsync(Push("bank/app", secret), Stop)).IsDenied);
        Assert.Null((await catalog.PutAsync(Push("shop/app", secret) with { By = "user:eve", Address = "192.0.2.7" }, Stop)).Refusal);
        Assert.True(scene.State.Audit.Records.Last() is { By: "user:ci", Action: "push", Name: "shop/app:1", ClientAddress: "192.0.2.7" });
    }

    [Fact]
    public async Task A_deployer_cannot_push_over_the_image_of_a_service_with_more_rights()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("POST", "/services/create", Service("'Orch':{'Privileged':true}", image: "node1:5000/shop/app:1"));
        var refusal = RegistryRights.Check(scene.State, Push("shop/app", await PasswordAsync(scene)), Scene.Start).Refusal;
        Assert.Contains("more rights than the user", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_password_at_the_registry_is_no_credential_for_the_cluster_and_ends_with_the_users_token()
    {
        var scene = await CreateAsync();
        var hash = RegistryTokens.Hash(await PasswordAsync(scene));
        Assert.Null(Orchestrator.Manager.Users.Api.UserAccess.FindUser(scene.State, hash, isToken: true));
        Assert.Equal([hash], Hashes(scene));
        scene.Do(new RotateUser("ci", new("next", "next")) { At = scene.Scene.Now });
        Assert.DoesNotContain(hash, Hashes(scene), StringComparer.Ordinal);
    }

    [Fact]
    public async Task The_registry_of_an_upgraded_cluster_stays_as_it_was_and_is_a_problem_until_an_admin_chooses()
    {
        var scene = await CreateAsync();
        scene.Do(new JoinNode(
            scene.State.Nodes.Values.First() with { Id = Worker, Spec = new(), ManagerStatus = null }) { At = scene.Scene.Now });
        scene.Do(new SetRegistry(new()) { At = scene.Scene.Now });
        Assert.Null((await new RegistryCatalog(scene.Node, TimeProvider.System).PutAsync(Push("bank/app", null), Stop)).Refusal);
        Assert.Contains("token of ci", Hashes(scene), StringComparer.Ordinal);
        await scene.AdminAsync("PUT", "/orch/registry", "{'Copies':3}");
        Assert.True(IsProblem());

        await scene.AdminAsync("PUT", "/orch/registry", "{'Strict':true}");
        await scene.AdminAsync("DELETE", "/orch/registry");
        await scene.AdminAsync("PUT", "/orch/registry", "{}");
        Assert.Equal((true, false), (scene.State.Registry!.Spec!.Strict, IsProblem()));

        bool IsProblem() => scene.Node.CreateFinder().Report().Problems.Any(problem => problem.Code == "RegistryNotStrict");
    }

    private static IEnumerable<string> Hashes(UserScene scene) =>
        UserRegistryTokens.List(scene.State).Where(token => token.Id == "user:ci").Select(token => token.Hash)
            .Distinct(StringComparer.Ordinal);

    private static async Task<string> PasswordAsync(UserScene scene) => ModelJson.Read<RegistryTokenReply>(
        System.Text.Encoding.UTF8.GetBytes((await scene.SucceedAsync("ci", "GET", "/orch/whoami/registry-token")).Text)).Token;

    private static ManifestPut Push(string repository, string? secret) =>
        new() { Repository = repository, Manifest = new() { Digest = Digest, MediaType = "manifest" }, Tags = ["1"], Caller = Worker,
            Secret = secret };
}
