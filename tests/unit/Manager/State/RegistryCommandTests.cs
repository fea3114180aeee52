using System.Text;
using Orchestrator.Manager.Api;
using Orchestrator.Manager.Registry;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;
using Orchestrator.Tests.Unit.Manager.Dispatch;

namespace Orchestrator.Tests.Unit.Manager.State;

/// <summary>The names in the cluster's registry, as commands change them.</summary>
public sealed class RegistryCommandTests
{
    private readonly Scene scene = new(nodes: 3);

    public RegistryCommandTests() => Assert.Null(Do(new SetRegistry(new()) { At = scene.Now }));

    [Fact]
    public void Removing_a_tag_whole_removes_what_nothing_else_leads_to()
    {
        Put("app", "layered");
        Put("app", "shared", "shared");
        Put("app", "index", ["1"], manifests: ["layered", "shared"]);
        Put("app", "signature", [], subject: "index");
        Assert.Null(Do(new RemoveManifest("app", "1", Cascade: true) { At = scene.Now }));
        Assert.Equal([Digest("shared")], scene.State.Repositories["app"].Manifests.Keys);
        Assert.Null(Do(new RemoveManifest("app", Digest("shared")) { At = scene.Now }));
        Assert.Empty(scene.State.Repositories);
    }

    [Fact]
    public void A_manifest_that_an_index_names_stays()
    {
        Put("app", "amd64");
        Put("app", "index", ["1"], manifests: ["amd64"]);
        Assert.Contains($"index {Digest("index")}", Do(new RemoveManifest("app", Digest("amd64")) { At = scene.Now })!.Message,
            StringComparison.Ordinal);
        Assert.Equal(RefusalKind.NotFound, Do(new RemoveManifest("app", "2") { At = scene.Now })!.Kind);
    }

    [Fact]
    public void A_moved_tag_leaves_its_former_image_which_services_may_have_pinned()
    {
        Put("app", "old", "1");
        Put("app", "new", "1");
        Assert.Equal([("1", Digest("new")), ("", Digest("old"))], RegistryApi.Images(scene.State, null).Select(i => (i.Tag, i.Digest)));
    }

    [Fact]
    public void The_registry_and_services_do_not_take_each_others_port()
    {
        var web = Scene.Spec("web") with { EndpointSpec = new() { Ports = [new() { TargetPort = 80, PublishedPort = 5000 }] } };
        Assert.Contains("in use by the cluster's registry", scene.Refused(web)!.Message, StringComparison.Ordinal);
        Assert.Null(Do(new SetRegistry(null) { At = scene.Now }));
        scene.Create(web);
        Assert.Contains("port 5000 is already in use by service 'web'", Do(new SetRegistry(new()) { At = scene.Now })!.Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("docker.io", "", null)]
    [InlineData("registry.example:5001", "https://10.0.0.1:5001", null)]
    [InlineData("busybox", "", "'busybox' is not a registry")]
    [InlineData("docker.io/library", "", "is not a registry")]
    [InlineData("docker.io", "mirror.example", "'mirror.example' is not an address")]
    [InlineData("docker.io", "https://ann:secret@mirror.example", "is not an address")]
    public void A_mirror_needs_a_registrys_name_and_a_plain_address(string registry, string address, string? problem)
    {
        var problems = RegistryValidation.Check(new RegistrySpec { Mirrors = [new() { Registry = registry, Address = address }] });
        Assert.Equal(problem is null, problems.Count == 0);
        Assert.Contains(problem ?? "", string.Join("; ", problems), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_holds_all_names()
    {
        Put("app", "a", "1", "2");
        Put("app", "b");
        Put("team/tool", "a", "1");
        Assert.Null(Do(new CreateRegistryToken(new() { Id = "t", Hash = "h" }) { At = scene.Now }));
        using var stream = new MemoryStream([.. StateSnapshot.Lines(scene.State).SelectMany(l => l)]);
        var read = await StateSnapshot.ReadAsync(stream, TestContext.Current.CancellationToken);
        Assert.Equal(StateSnapshot.Digest(scene.State), StateSnapshot.Digest(read));
        Assert.Equal(["1", "2"], read.Repositories["app"].Tags.Keys);
        Assert.Equal("t", Assert.Single(read.Registry!.Tokens).Id);
    }

    [Fact]
    public void An_entry_of_the_first_release_sets_no_registry()
    {
        var old = new Scene(nodes: 2);

        // The state remembers this refusal, and release 0.10.0 has the same text.
        Assert.Equal(
            "the cluster's registry needs orch 0.5.0 or later on every manager: upgrade them first",
            old.Do(new SetRegistry(new()) { At = old.Now }).Outcome.Refusal!.Message);
        Assert.DoesNotContain(
            "Registry", Encoding.UTF8.GetString([.. StateSnapshot.Lines(old.State).SelectMany(l => l)]), StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_get_the_table_again_only_if_it_has_changed()
    {
        var session = new DispatchScene(scene)[1];
        Assert.NotNull(session.Next()!.Registry);
        Put("app", "a", "1");
        scene.Create(Scene.Spec("web"));
        Assert.Null(session.Next());
        Assert.Null(Do(new SetRegistry(new() { Copies = 3 }) { At = scene.Now }));
        Assert.Equal(3, session.Next()!.Registry!.Spec!.Copies);
    }

    [Fact]
    public void Long_lists_come_in_pages()
    {
        foreach (var name in new[] { "a", "b", "c" })
            Put(name, "x", "1");
        var page = NamesPlan.Page(scene.State, new() { Limit = 2 });
        Assert.Equal((true, "a b"), (page.More, string.Join(' ', page.Names)));
        page = NamesPlan.Page(scene.State, new() { Limit = 2, After = "b" });
        Assert.Equal((false, "c"), (page.More, string.Join(' ', page.Names)));
        Assert.False(NamesPlan.Page(scene.State, new() { Repository = "none" }).Found);
    }

    private Refusal? Do(Command command) => scene.Do(command with { Rules = ApplyRules.Newest }).Outcome.Refusal;

    private void Put(string repository, string name, params string[] tags) => Put(repository, name, tags, manifests: []);

    private void Put(string repository, string name, string[] tags, string[]? manifests = null, string? subject = null) =>
        Assert.Null(Do(new PutManifest(
        repository,
        Manifest(name) with { Manifests = [.. (manifests ?? []).Select(Digest)], Subject = subject is null ? null : Digest(subject) })
        {
            At = scene.Now, Tags = tags,
        }));

    private static RegistryManifest Manifest(string name) =>
        new() { Digest = Digest(name), MediaType = "m", Size = 1, Blobs = [new() { Digest = Digest(name + "-layer"), Size = 5 }] };

    private static string Digest(string name) => $"sha256:{name}";
}
