namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>The files of a laptop that reach the cluster, and those that do not.</summary>
public sealed class UploadTests : CheckoutScene
{
    private const string Pointer = "version https://git-lfs.github.com/spec/v1\n"
        + "oid sha256:4d7a214614ab2935c943f9e0ff69d22eadbb8f32b1258daaa5e2ca24d17e2393\nsize 12345\n";

    [Theory]
    [InlineData("'~/.ssh:/app/keys:ro'", 1)]
    [InlineData("'../.ssh:/app/keys'", 1)]
    [InlineData("'./link:/app/keys:ro'", 1)]
    [InlineData("{type: bind, source: ~/.ssh, target: /app/keys, read_only: true, x-orch: {sync: []}}", 0)]
    [InlineData("'~/project/conf:/app/keys:ro'", 0)]
    [InlineData("'~/missing:/app/keys'", 0)]
    public async Task A_file_outside_the_project_is_uploaded_only_with_sync(string mount, int code)
    {
        Write("../.ssh/id", "the laptop's key");
        Write("conf/app.conf", "a setting");
        File.CreateSymbolicLink($"{Home}/project/link", $"{Home}/.ssh");
        Mount(mount);

        Assert.Equal(code, (await TryAsync()).ExitCode);
    }

    [Fact]
    public async Task A_folder_beside_the_stack_file_in_one_repository_needs_nothing()
    {
        Write("shared/app.conf", "a setting");
        Write("deploy/compose.yml", $"services: {{web: {{{Idle}, volumes: ['../shared:/app/shared:ro']}}}}");
        Commit();

        await DeployAsync("-c deploy/compose.yml");
        Assert.Equal("a setting", Read("shared/app.conf"));
    }

    [Theory]
    [InlineData("db/PG_VERSION", "db", "'./db:/app/db'", true)]
    [InlineData("db/app.sqlite3", "*.sqlite3", "'./db:/app/db'", true)]
    [InlineData("db/seed.sqlite3", "other", "'./db:/app/db'", false)]
    [InlineData("db/photo.jpg", "db", "'./db:/app/db'", false)]
    [InlineData("db/cities.db", "db", "'./db:/app/db:ro'", false)]
    [InlineData("db/PG_VERSION", "db", "{type: bind, source: ./db, target: /app/db, x-orch: {sync: []}}", false)]
    public async Task A_database_that_Git_does_not_track_is_asked_about_once(string file, string ignored, string mount, bool asks)
    {
        Write(file, "rows");
        Mount(mount);
        Commit(ignored);

        await DeployAsync(typed: asks ? "y" : "");
        Assert.Equal("rows", Read(file));
        await DeployAsync();
    }

    [Theory]
    [InlineData("htpasswd", "htpasswd", "htpasswd")]
    [InlineData("conf/htpasswd", "conf", "htpasswd")]
    [InlineData("conf/htpasswd", "conf", "conf")]
    public async Task The_edit_of_an_ignored_text_file_arrives_while_no_task_has_written_there(string file, string source, string ignored)
    {
        Write(file, "admin leaver");
        Mount($"'./{source}:/app/{source}'");
        Commit(ignored);
        await DeployAsync();
        Write(file, "admin");

        await DeployAsync();
        Assert.Equal("admin", Read(file));

        ContainerOf("web").Write(file, "of the application");
        Cluster.Hosts[0].Events++;
        Write(file, "of a local run");
        await DeployAsync();
        Assert.Equal("of the application", Read(file));
    }

    [Fact]
    public async Task A_clean_clone_does_not_take_an_ignored_file_from_a_read_only_folder()
    {
        Write("conf/app.conf", "a setting");
        Write("conf/key.pem", "a key");
        Mount("'./conf:/app/conf:ro'");
        Commit("*.pem");
        await DeployAsync();
        Delete("conf/key.pem");

        Assert.Equal("FileMissing", await ListCodesAsync());
        await DeployAsync("--accept FileMissing");

        Write("conf/key.pem", "a key");
        await DeployAsync();
        Delete("conf/key.pem");
        await DeployAsync();
    }

    [Fact]
    public async Task A_clean_clone_misses_no_cache_of_the_laptop()
    {
        string[] caches = ["code/.DS_Store", "code/__pycache__/app.pyc"];
        Array.ForEach([.. caches, "code/app.py"], name => Write(name, "text"));
        Mount("'./code:/app/code:ro'");
        Commit(".DS_Store", "__pycache__");
        await DeployAsync();
        Array.ForEach(caches, Delete);

        await DeployAsync();
    }

    [Fact]
    public async Task A_database_of_SQLite_is_known_by_its_content()
    {
        Write("state/store.bin", "SQLite format 3\0".PadRight(4096));
        Mount("'./state:/app/state'");

        Assert.Equal("DatabaseUploaded", await ListCodesAsync());
    }

    [Theory]
    [InlineData(Pointer, 1)]
    [InlineData("version 1", 0)]
    public async Task A_secret_is_never_a_pointer_of_Git_LFS(string text, int code)
    {
        Write("key", text);
        Write("compose.yml", $"services: {{web: {{{Idle}}}}}\nsecrets: {{key: {{file: key}}}}");

        Assert.Equal(code, (await TryAsync()).ExitCode);
    }

    [Theory]
    [InlineData("app.conf", true)]
    [InlineData("data", false)]
    [InlineData("conf.d", false)]
    public async Task A_missing_writable_source_warns_if_it_is_named_like_a_file(string name, bool warns)
    {
        Mount($"'./{name}:/app/{name}'");
        Assert.Equal(warns, (await DeployAsync()).Error.Contains("WARNING", StringComparison.Ordinal));
    }

    private void Mount(string mount) => Write("compose.yml", $"services: {{web: {{{Idle}, volumes: [{mount}]}}}}");

    private string Read(string file) => ContainerOf("web").Observe().Files[file];
}
