using Orchestrator.Manager.Api;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Dispatch;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Api;

/// <summary>The image that nodes run when a client names only a tag.</summary>
public sealed class TagResolverTests : AppliedApiScene
{
    private static readonly string One = "sha256:" + new string('1', 64), Two = "sha256:" + new string('2', 64);

    private readonly List<string> asked = [];
    private ResolvedTag? tag = new(One);

    public TagResolverTests() => Node.Pin = (image, login, _) =>
    {
        asked.Add($"{image} {login.Username}".Trim());
        return Task.FromResult<ResolvedTag?>(tag);
    };

    [Fact]
    public async Task Nodes_get_the_digest_and_the_client_reads_back_the_spec_that_it_sent()
    {
        await CreateAsync(Scene.Spec("web", 2));
        await UpdateAsync("web", spec => With(spec, c => c with { Labels = InShop }));
        Converge();

        var dispatch = new DispatchScene(Scene);
        dispatch.Advance();
        Assert.Equal([$"web:1@{One}"], State.Nodes.Keys.SelectMany(node => dispatch[node].Feed.Take()).SelectMany(m => m.Tasks)
            .Select(t => t.Task.Spec.ContainerSpec!.Image).Distinct());
        foreach (var path in (string[])["/services", "/services/web"])
            Assert.DoesNotContain("sha256", (await SucceedAsync("GET", path)).Text, StringComparison.Ordinal);
        Assert.Equal([$"web:1@{One}"], ServiceImages.Collect(State));
    }

    [Fact]
    public async Task An_update_that_replaces_no_task_keeps_the_digest_and_asks_no_registry()
    {
        await CreateAsync(Scene.Spec("web"));
        var template = Stored("web").Spec.TaskTemplate;
        tag = new(Two);

        await UpdateAsync("web", spec => spec with { Mode = new() { Replicated = new() { Replicas = 5 } }, Labels = InShop });

        Assert.Same(template, Stored("web").Spec.TaskTemplate);
        Assert.Single(asked);
    }

    [Fact]
    public async Task An_update_that_replaces_the_tasks_resolves_the_tag_again_and_a_rollback_does_not()
    {
        await CreateAsync(Scene.Spec("web"));
        tag = new(Two);
        await UpdateAsync("web", spec => With(spec, c => c with { Labels = InShop }));
        Assert.Equal($"web:1@{Two}", Image("web"));

        await SucceedAsync("POST", $"/services/web/update?version={Stored("web").Version.Index}&rollback=previous", "{}");

        Assert.Equal(($"web:1@{One}", 2), (Image("web"), asked.Count));
    }

    [Fact]
    public async Task A_forced_update_writes_the_tag_s_present_digest_into_the_name()
    {
        await CreateAsync(Scene.Spec("web"));
        tag = new(Two);
        await UpdateAsync("web", Forced);
        Assert.Equal($"web:1@{Two}", Stored("web").Spec.TaskTemplate.ContainerSpec!.Image);
    }

    [Fact]
    public async Task A_digest_that_a_client_sends_beside_the_name_is_not_used()
    {
        await CreateAsync(Scene.Spec("web"));
        tag = null;
        await UpdateAsync("web", _ => Scene.WithImage(Stored("web").Spec, "web:2"));
        Assert.Equal("web:2", Image("web"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Without_its_registry_a_service_keeps_its_image_also_if_the_manager_has_an_older_copy(bool hasCopy)
    {
        await CreateAsync(Scene.WithImage(Scene.Spec("web"), $"web:1@{Two}"));
        Converge();
        var tasks = Scene.Tasks.Select(t => t.Id).ToList();
        tag = hasCopy ? new(One, IsOutdated: true) : null;

        var call = await UpdateAsync("web", spec => Scene.WithImage(spec, "web:1"));
        Converge();

        Assert.Equal($"web: the registry did not resolve web:1, so the service keeps the image that it has ({Two})", Warning(call));
        Assert.Equal($"web:1@{Two}", Image("web"));
        Assert.Equal(tasks, Scene.Tasks.Select(t => t.Id));
    }

    [Fact]
    public async Task A_new_service_is_not_bound_to_the_manager_s_old_copy()
    {
        tag = new(One, IsOutdated: true);
        Assert.EndsWith("which may be old", Warning(await CreateAsync(Scene.Spec("web"))), StringComparison.Ordinal);
        Assert.Equal("web:1", Image("web"));
    }

    [Fact]
    public async Task An_image_that_only_nodes_have_keeps_its_tag_with_a_warning()
    {
        tag = null;
        Assert.EndsWith("so nodes may run different images", Warning(await CreateAsync(Scene.Spec("web"))), StringComparison.Ordinal);
        Assert.Equal("web:1", Image("web"));
    }

    [Fact]
    public async Task A_name_with_a_digest_and_an_image_s_id_are_not_resolved()
    {
        await CreateAsync(Scene.WithImage(Scene.Spec("a"), $"web@{Two}"));
        await CreateAsync(Scene.WithImage(Scene.Spec("b"), Two));
        Assert.Equal(($"web@{Two}", Two, 0), (Image("a"), Image("b"), asked.Count));
    }

    [Fact]
    public async Task A_stack_resolves_a_tag_once_for_all_services_and_again_only_for_those_that_it_updates()
    {
        var stack = Json(Shop("one", Member("shop_api"), Member("shop_local", "local:1")));
        await SucceedAsync("PUT", "/orch/stacks/shop?unresolved=shop_local", stack);
        Assert.Equal(["web:1"], asked);
        tag = new(Two);

        await DeployAsync(Shop("two", Member("shop_api"), Member("shop_local", "local:1")));

        Assert.Equal(($"web:1@{Two}", $"web:1@{One}", "local:1"), (Image("shop_web"), Image("shop_api"), Image("shop_local")));
    }

    [Fact]
    public async Task The_registry_is_asked_with_its_own_login_only()
    {
        Login = new() { Username = "ann", ServerAddress = "https://a.example/v2/" };
        await CreateAsync(Scene.WithImage(Scene.Spec("web"), "a.example:5000/web"));
        var call = await UpdateAsync("web", spec => Scene.WithImage(spec, "b.example/web"));
        Login = null;
        await UpdateAsync("web", spec => Scene.WithImage(spec, "a.example:5000/web:2"));

        Assert.Equal(["a.example:5000/web ann", "b.example/web", "a.example:5000/web:2 ann"], asked);
        Assert.Equal("the login is for a.example, so it is not used for the image b.example/web", Warning(call));
    }

    private static ServiceSpec Forced(ServiceSpec spec) =>
        spec with { TaskTemplate = spec.TaskTemplate with { ForceUpdate = spec.TaskTemplate.ForceUpdate + 1 } };

    private static string Warning(ApiCall call) => Assert.Single(ModelJson.Read<ServiceUpdateReply>(call.Bytes).Warnings);

    private string Image(string service) => Stored(service).Spec.TaskTemplate.WithPinnedImage().ContainerSpec!.Image;
}
