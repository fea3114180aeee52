using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.Api;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Shared.Http;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>The right to a name does not cover the digest of another stack's image. <see cref="Digest"/> is that of bank_db.</summary>
public sealed class ImagePolicyTests
{
    private const string Other = "sha256:1111111111111111111111111111111111111111111111111111111111111111";

    [Theory]
    [InlineData("image:shop_web", "shop_web")]
    [InlineData("build:tools", "tools:1")]
    [InlineData("image:images.example/*", "images.example/any")]
    [InlineData("image:registry.example/shop/web", "registry.example/shop/web")]
    public async Task A_grant_for_one_image_opens_no_other_by_its_digest(string grant, string name)
    {
        var scene = await CreateAsync(grant);
        await scene.RefusedAsync("POST", "/services/create", Service(image: $"{name}@{Digest}"), "--grant-add image:bank_db");
        Assert.Contains("image:bank_db", Describe(scene).RefuseImageUse($"{name}@{Digest}"), StringComparison.Ordinal);
        Assert.Null(Describe(scene).RefuseImageUse($"{name}@{Other}"));
    }

    [Theory]
    [InlineData("images.example/any:1", 403)]
    [InlineData("images.example:5000/shop/web:1", 403)]
    [InlineData("shop_web:1", 201)]
    [InlineData("nginx:1", 201)]
    public async Task A_tag_leads_to_another_stacks_content_only_by_the_word_of_the_manager_or_of_Docker_Hub(string tag, int status)
    {
        var scene = await CreateAsync();
        scene.Node.Pin = (_, _, _) => Task.FromResult<ResolvedTag?>(new(Digest));
        Assert.Equal(status, (await scene.SendAsync("ci", "POST", "/services/create", Service(image: tag))).Status);
    }

    [Fact]
    public async Task A_digest_that_only_another_stacks_login_pulls_is_refused_under_every_name()
    {
        var (scene, image) = (await CreateAsync("image:shop_web"), $"images.example/bank/pay:1@{Other}");
        var spec = Scene.Spec("pay") with { TaskTemplate = new() { ContainerSpec = new() { Image = image } } };
        var login = new RegistryAuth { Username = "bank", Password = "x" }.BoundTo(image);
        scene.Do(new CreateService(new("pay"), spec) { At = scene.Scene.Now, Registry = login });
        foreach (var name in new[] { image, $"shop_web@{Other}", $"localhost:1/nope@{Other}" })
            await scene.RefusedAsync("POST", "/services/create", Service(image: name), "image:images.example/bank/pay");
    }

    [Theory]
    [InlineData("docker.io/library/bank_tool:1", 403)]
    [InlineData("docker.io/library/bank_tool:1 docker.io/library/shop_web:2", 201)]
    [InlineData("", 201)]
    public async Task An_image_that_no_service_runs_is_judged_by_its_names_on_the_host(string names, int status)
    {
        var (scene, http) = (await CreateAsync(), new DefaultHttpContext());
        http.Features.Set(Describe(scene, names.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
        var body = Service(image: $"shop_web@{Other}").Replace('\'', '"');
        Assert.Equal(status, (await ApiCall.SendAsync(scene.Node.Router(), http, "POST", "/services/create", body)).Status);
    }

    private static ApiUser Describe(UserScene scene, params string[] hostNames) =>
        UserAccess.Describe(scene.User("ci"), () => scene.State, _ => hostNames);
}
