using System.Text;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Manager.Users;

namespace Orchestrator.Tests.Unit.Manager.Alerts;

public sealed class OutdatedApiTests
{
    private static readonly string Old = "sha256:" + new string('1', 64), New = "sha256:" + new string('2', 64);

    private readonly List<string> asked = [];

    [Fact]
    public async Task A_moved_tag_is_outdated_a_failed_lookup_is_unknown_and_each_tag_is_looked_up_once()
    {
        var users = await CreateAsync(
            Service("a", $"moved:1@{Old}"), Service("b", $"moved:1@{Old}"), Service("c", $"moved:1@{New}"), Service("d", $"away:1@{Old}"),
            Service("e", $"rebuilt:1@{Old}"));

        Assert.Equal(
            [$"shop_a {Old} {New} ", $"shop_b {Old} {New} ", $"shop_d {Old}  no response"],
            (await ListAsync(users, "eve")).Select(row => $"{row.Name} {row.RunningDigest} {row.LatestDigest} {row.Error}"));
        Assert.Equal(["away:1", "moved:1", "rebuilt:1"], asked.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Built_and_loaded_images_and_references_by_digest_are_not_looked_up()
    {
        var users = await CreateAsync(
            Service("built", $"moved:1@{Old}", $",'orch.build':'x@{Old}'"), Service("loaded", $"loaded:1@{Old}"),
            Service("digest", $"moved@{Old}"), Service("both", $"moved:1@{Old}", $",'com.docker.stack.image':'moved:1@{Old}'"));

        Assert.Empty(await ListAsync(users, null));
        Assert.Empty(asked);
    }

    [Fact]
    public async Task A_deployer_sees_only_its_stacks()
    {
        var users = await CreateAsync(Service("a", $"moved:1@{Old}"));

        Assert.Empty(await ListAsync(users, "eu"));
        Assert.Equal(404, (await users.SendAsync("eu", "GET", "/orch/outdated?stack=shop")).Status);
        Assert.Empty(asked);
        Assert.Equal("shop_a", Assert.Single(await ListAsync(users, "ci")).Name);
    }

    [Fact]
    public async Task A_lookup_is_used_again_only_on_request_and_only_with_the_same_login()
    {
        var users = await CreateAsync(Service("a", $"private:1@{Old}"));
        var finder = new OutdatedFinder(LookUpAsync, users.Node.Time);
        RegistryAuth login = new() { Username = "ann" }, foreign = login with { ServerAddress = "other.example" };

        Assert.Equal(New, (await FindAsync(OutdatedFinder.MaxAge, login)).LatestDigest);
        Assert.Equal(New, (await FindAsync(OutdatedFinder.MaxAge, login)).LatestDigest);
        Assert.Single(asked);
        Assert.Equal("denied", (await FindAsync(OutdatedFinder.MaxAge, foreign)).Error);
        await FindAsync(TimeSpan.Zero, login);
        Assert.Equal(3, asked.Count);

        async Task<OutdatedService> FindAsync(TimeSpan maxAge, RegistryAuth own) =>
            Assert.Single(await finder.FindAsync(users.State, users.State.Services.Values, maxAge, [own], default));
    }

    [Fact]
    public async Task A_stock_clients_update_keeps_the_daily_check()
    {
        var users = await CreateAsync(Service("a", $"moved:1@{Old}"));
        foreach (var body in new[] { "{'Orchestration':{'ChecksImages':true}}", "{'Name':'default'}" })
            await users.AdminAsync("POST", $"/swarm/update?version={users.State.Swarm!.Version.Index}", body);
        Assert.True(users.State.Swarm!.Spec.Orchestration.ChecksImages);
    }

    private static string Service(string name, string image, string labels = "") =>
        $"{{'Name':'shop_{name}','Labels':{{{UserScene.Shop}{labels}}},'TaskTemplate':{{'ContainerSpec':{{'Image':'{image}'}}}}}}";

    private static async Task<IReadOnlyList<OutdatedService>> ListAsync(UserScene users, string? user) =>
        ModelJson.Read<IReadOnlyList<OutdatedService>>(
            Encoding.UTF8.GetBytes((await users.SucceedAsync(user, "GET", "/orch/outdated")).Text));

    private async Task<UserScene> CreateAsync(params string[] services)
    {
        var users = await UserScene.CreateAsync();
        await users.AdminAsync("PUT", "/orch/stacks/shop", UserScene.Stack(string.Join(',', services)));
        users.Node.LookUpDigest = LookUpAsync;
        return users;
    }

    /// <summary>The index of <c>rebuilt</c> has changed, but not its image.</summary>
    private Task<ImageLookup> LookUpAsync(string image, RegistryAuth login, CancellationToken stop)
    {
        var isTag = !image.Contains('@');
        if (isTag)
            asked.Add(image);
        return Task.FromResult<ImageLookup>(image.Split(':')[0] switch
        {
            "loaded" => new() { Digest = Old, IsLocal = true },
            "rebuilt" => new() { Digest = isTag ? New : Old, Manifests = [new() { MediaType = "", Digest = "same", Size = 1 }] },
            "away" => new() { Outcome = ImageLookupOutcome.Unavailable, Error = "no response" },
            "private" when login.IsEmpty => new() { Outcome = ImageLookupOutcome.Refused, Error = "denied" },
            _ => isTag ? new() { Digest = New } : new() { Outcome = ImageLookupOutcome.NotFound },
        });
    }
}
