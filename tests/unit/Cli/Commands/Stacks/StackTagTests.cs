using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Support;
using Orchestrator.Tests.Unit.Cli.Commands.Registries;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

/// <summary>The services <c>db</c>, which has a volume, and <c>cron</c> run the tag <c>db:1</c>, which has moved.</summary>
public sealed class StackTagTests : IAsyncLifetime
{
    private const string Pinned = "x-orch: {images: pinned}";
    private static readonly string Old = "sha256:" + new string('1', 64), New = "sha256:" + new string('2', 64);

    private readonly TemporaryDirectory folder = new();
    private FakeEngine engine = null!;
    private ImageLookup tag = ImageChoicePlanTests.Index(New, "amd64=new", "arm64=new-arm");
    private string? deployed = $"db:1@{Old}";

    public async ValueTask InitializeAsync()
    {
        engine = (await FakeEngine.StartAsync()).On("PUT /orch/stacks/app", "{}").On("GET /services", "[]").On("GET /images/json", "[]")
            .On("GET /nodes", """[{"ID":"n","Spec":{},"Description":{"Platform":{"Architecture":"x86_64"}}}]""")
            .On("GET /images/db:1/json", """{"message":"No such image"}""", 404).On("POST /build", "");
        Respond("GET /orch/images/db:1/lookup", () => tag);
        Respond($"GET /orch/images/db:1@{Old}/lookup", () => ImageChoicePlanTests.Index(Old, "amd64=old", "arm64=old-arm"));
        Respond("GET /orch/stacks/app", () => new StackSpec
        {
            Services = deployed is null ? [] : [Spec("app_db", new Mount { Type = "volume", Target = "/d" }), Spec("app_cron")],
        });
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        folder.Dispose();
    }

    [Theory]
    [InlineData(Pinned, "", "", false)]
    [InlineData(Pinned, "", "--resolve-image=never", false)]
    [InlineData("", "pull_policy: missing", "", false)]
    [InlineData("", "pull_policy: if_not_present", "", false)]
    [InlineData(Pinned, "", "--pull", true)]
    [InlineData(Pinned, "pull_policy: always", "", true)]
    [InlineData("", "pull_policy: missing", "--pull", true)]
    public async Task A_pinned_tag_moves_only_on_demand_and_without_a_warning(string top, string keys, string flag, bool moves)
    {
        var ran = await Run.OrchAsync(Deploy(top, keys, flag));
        Assert.Equal((0, "", moves ? "new new" : "old old"), (ran.Code, ran.Error, Sent()));
        Assert.Equal(moves, engine.Calls.Exists(call => call.Call.Contains("/lookup", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_older_copy_on_the_manager_does_not_replace_the_running_image()
    {
        deployed = $"db:1@{New}";
        engine.On("GET /images/db:1/json", $$"""{"Id":"sha256:0","RepoDigests":["db@{{Old}}"]}""");
        await Run.OrchAsync(Deploy(keys: "pull_policy: missing"));
        Assert.Equal("new new", Sent());
    }

    [Fact]
    public async Task A_changed_entry_of_a_pinned_stack_is_looked_up()
    {
        deployed = $"db:0@{Old}";
        Assert.Equal(("", "new new"), ((await Run.OrchAsync(Deploy(Pinned))).Error, Sent()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_script_gets_the_moved_tag_of_an_application_with_uploads(bool hasRoute)
    {
        var uploads = new Mount { Type = "volume", Source = "app_uploads", Target = "/d" };
        var web = Spec("app_db", uploads) with { Orch = hasRoute ? new() { Routes = [new() { Host = "shop.example" }] } : null };
        Respond("GET /orch/stacks/app", () => new StackSpec { Services = [web, Spec("app_cron", hasRoute ? [] : [uploads])] });
        Assert.Equal((0, "new new"), ((await Run.OrchAsync(Deploy())).Code, Sent()));
    }

    [Theory]
    [InlineData("-q")]
    [InlineData("--force")]
    public async Task A_script_keeps_the_image_of_a_database_and_learns_the_flag_that_updates_it(string flag)
    {
        var ran = await Run.OrchAsync(Deploy(flag: flag));
        Assert.Equal((0, "old old"), (ran.Code, Sent()));
        Assert.Matches("app_db.*--pull", ran.Error);
        Assert.Single(engine.Calls, call => call.Call.StartsWith($"GET /orch/images/db:1/lookup?known={Old}&", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("\n", "old old")]
    [InlineData("y\n", "new new")]
    public async Task A_person_decides_for_all_services_of_the_tag(string typed, string expected)
    {
        var ran = await Run.WithPersonAsync(typed, Deploy());
        Assert.Equal((0, expected), (ran.Code, Sent()));
        Assert.Contains("Deploy the new image of db:1? [y/N]", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_index_with_the_same_image_for_the_nodes_changes_nothing()
    {
        tag = ImageChoicePlanTests.Index(New, "amd64=old", "arm64=new-arm");
        Assert.Equal(("", "old old"), ((await Run.OrchAsync(Deploy())).Error, Sent()));
    }

    [Theory]
    [InlineData("", 0, "old old")]
    [InlineData("build: .", 0, "old old")]
    [InlineData("pull_policy: always", 1, null)]
    public async Task A_failed_lookup_is_reported_also_by_a_quiet_deploy(string keys, int code, string? sent)
    {
        tag = new() { Outcome = ImageLookupOutcome.Unavailable, Error = "503" };
        var ran = await Run.OrchAsync(Deploy(keys: keys, flag: "-q"));
        Assert.Equal((code, sent, false), (ran.Code, Sent(), HasBuilt()));
        Assert.Contains("cannot look up the image db:1: 503", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, ImageLookupOutcome.NotFound, false, true)]
    [InlineData(false, ImageLookupOutcome.Refused, false, true)]
    [InlineData(false, ImageLookupOutcome.Unavailable, true, true)]
    [InlineData(false, ImageLookupOutcome.Unavailable, false, false)]
    [InlineData(false, ImageLookupOutcome.Limited, false, false)]
    [InlineData(true, ImageLookupOutcome.NotFound, false, true)]
    [InlineData(true, ImageLookupOutcome.Refused, false, false)]
    [InlineData(true, ImageLookupOutcome.Unavailable, true, false)]
    public async Task A_new_tag_is_built_only_if_no_registry_is_known_to_serve_it(
        bool ranOne, ImageLookupOutcome outcome, bool isSilent, bool builds)
    {
        (deployed, tag) = (ranOne ? $"db:0@{Old}" : null, new() { Outcome = outcome, IsSilent = isSilent });
        var ran = await Run.OrchAsync(Deploy(keys: "build: {dockerfile_inline: FROM scratch}"));
        Assert.Equal((builds ? 0 : 1, builds), (ran.Code, HasBuilt()));
    }

    [Theory]
    [InlineData(Pinned, "", "", "old")]
    [InlineData("", "pull_policy: missing", "", "old")]
    [InlineData("", "", "--resolve-image=changed", "old")]
    [InlineData(Pinned, "", "--pull", "new")]
    public async Task A_service_that_is_new_to_a_pinned_tag_gets_the_digest_of_its_stack(string top, string keys, string flag, string sent)
    {
        var ran = await Run.OrchAsync(DeployRenamed(top, keys, flag));
        Assert.Equal((0, "", sent), (ran.Code, ran.Error, Sent()));
    }

    [Fact]
    public async Task A_person_is_asked_about_the_data_of_a_renamed_service()
    {
        var ran = await Run.WithPersonAsync("\n", DeployRenamed());
        Assert.Equal((0, "old"), (ran.Code, Sent()));
        Assert.Contains("may convert the data of app_pg", ran.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_lookup_gives_a_renamed_service_the_digest_of_its_stack()
    {
        tag = new() { Outcome = ImageLookupOutcome.Unavailable, Error = "503" };
        Assert.Equal((0, "old"), ((await Run.OrchAsync(DeployRenamed())).Code, Sent()));
    }

    [Fact]
    public async Task Among_several_digests_a_renamed_service_gets_that_of_its_own_data()
    {
        var own = Spec("app_z", new Mount { Type = "volume", Source = "app_d", Target = "/d" });
        deployed = $"db:1@{New}";
        var other = Spec("app_a", new Mount { Type = "volume", Source = "app_other", Target = "/d" });
        Respond("GET /orch/stacks/app", () => new StackSpec { Services = [other, own] });
        await Run.OrchAsync(DeployRenamed(Pinned));
        Assert.Equal("old", Sent());
    }

    [Theory]
    [InlineData("app_d", true, "", true)]
    [InlineData("app_d", null, "", true)]
    [InlineData("app_d", false, "", false)]
    [InlineData("app_other", true, "", false)]
    [InlineData("app_d", true, "--pull", false)]
    public async Task A_pinned_deploy_warns_of_data_that_has_outlasted_its_pin(string volume, bool? isWritten, string flag, bool warns)
    {
        deployed = null;
        var record = new MountRecord(MountKind.Volume, volume) { Volume = volume, IsWritten = isWritten, Users = [new("app_db", "/d")] };
        Respond("GET /orch/stacks/app/mounts", () => new StackMounts { ResolvesMounts = true, Records = [record] });
        var ran = await Run.OrchAsync(DeployRenamed(Pinned, flag: flag));
        Assert.Equal((0, "new"), (ran.Code, Sent()));
        Assert.Equal(warns, ran.Error.Contains("may convert the data in app_d: the image pin was removed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_data_of_a_project_folder_is_recognized_by_its_place()
    {
        deployed = null;
        var record = new MountRecord(MountKind.Folder, "./data") { Volume = "app_data", Users = [new("app_db", "/d")] };
        Respond("GET /orch/stacks/app/mounts", () => new StackMounts { ResolvesMounts = true, Records = [record] });
        engine.On("POST /orch/stacks/app/mounts", "{}");
        var ran = await Run.OrchAsync(DeployFile($"{Pinned}\nservices:\n  db:\n    image: db:1\n    volumes: [./data:/d]\n", ""));
        Assert.Contains("may convert the data in ./data: the image pin was removed", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, VersionVerdict.Worked, "orch stack rollback --to 2 app")]
    [InlineData(true, VersionVerdict.Failed, "orch stack rollback --to 1 app")]
    [InlineData(false, VersionVerdict.Worked, "Try again when the registry works")]
    public async Task A_refusal_names_the_last_good_version_with_a_digest_of_the_tag(bool hadDigest, VersionVerdict second, string advice)
    {
        (deployed, tag) = ($"db:0@{Old}", new() { Outcome = ImageLookupOutcome.Unavailable, Error = "503" });
        Respond<IReadOnlyList<HistoryEntry>>("GET /orch/stacks/app/history", () =>
            [Entry(3, $"db:0@{Old}"), new() { Number = 2, Verdict = second }, Entry(1, hadDigest ? $"db:1@{New}" : "db:1")]);
        var ran = await Run.OrchAsync(DeployRenamed());
        Assert.Equal((1, null), (ran.Code, Sent()));
        Assert.Contains($"{advice}\nNothing was changed.", ran.Error, StringComparison.Ordinal);

        static HistoryEntry Entry(int number, string image) => new()
        {
            Number = number,
            Changes = [new("service", "app_pg", StackAction.Updated) { Settings = [ChangedSetting.Create("image", null, image)] }],
        };
    }

    private bool HasBuilt() => engine.Calls.Exists(call => call.Call.StartsWith("POST /build", StringComparison.Ordinal));

    private void Respond<T>(string call, Func<T> value) =>
        engine.On(call, async (http, _) => await http.Response.Body.WriteAsync(ModelJson.Write(value())));

    private ServiceSpec Spec(string name, params Mount[] mounts) => new()
    {
        Name = name, Labels = new Dictionary<string, string> { [StackSpec.ImageLabel] = deployed!.Split('@')[0] },
        TaskTemplate = new() { ContainerSpec = new() { Image = deployed, Mounts = mounts } },
    };

    private string[] Deploy(string top = "", string keys = "", string flag = "") =>
        DeployFile($"{top}\nservices:\n  db: &db\n    image: db:1\n    {keys}\n  cron: *db\n", flag);

    private string[] DeployRenamed(string top = "", string keys = "", string flag = "") =>
        DeployFile($"{top}\nvolumes:\n  d:\nservices:\n  pg:\n    image: db:1\n    volumes: [d:/d]\n    {keys}\n", flag);

    private string[] DeployFile(string text, string flag)
    {
        File.WriteAllText(folder["stack.yml"], text);
        string[] flags = flag.Length == 0 ? [] : [flag];
        return ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "-c", folder["stack.yml"], .. flags, "app"];
    }

    /// <summary>Null if no stack was sent.</summary>
    private string? Sent()
    {
        if (engine.Calls.Find(call => call.Call.StartsWith("PUT ", StringComparison.Ordinal)).Body is not { } body)
            return null;
        var images = ModelJson.Read<StackSpec>(Encoding.UTF8.GetBytes(body)).Services
            .Select(spec => spec.TaskTemplate.ContainerSpec!.Image);
        return string.Join(' ', images).Replace($"db:1@{Old}", "old", StringComparison.Ordinal)
            .Replace($"db:1@{New}", "new", StringComparison.Ordinal);
    }
}
