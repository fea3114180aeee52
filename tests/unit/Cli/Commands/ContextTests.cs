using System.Text.Json.Nodes;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>Contexts, on files as docker writes them.</summary>
public sealed class ContextTests : IDisposable
{
    private readonly string home = Directory.CreateTempSubdirectory("orch-contexts-").FullName;

    public void Dispose() => Directory.Delete(home, recursive: true);

    private Task<CliResult> Orch(params string[] words) => With([], words);

    private Task<CliResult> With((string, string)[] environment, params string[] words) =>
        Run.OrchAsync(words, folder: home, environment: [("HOME", home), .. environment]);

    private string Meta(string name) =>
        Path.Combine(home, ".docker", "contexts", "meta",
            Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(name))), "meta.json");

    [Fact]
    public async Task The_context_that_docker_uses_is_the_one_that_orch_uses()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /volumes", """{"Volumes":[]}""");
        Directory.CreateDirectory(Path.GetDirectoryName(Meta("lab"))!);
        await File.WriteAllTextAsync(Meta("lab"), $$$$"""{"Name":"lab","Metadata":{"Description":"mine","Own":1},"Endpoints":{"docker":{"Host":"unix://{{{{engine.Socket}}}}","SkipTLSVerify":false}}}""");
        await File.WriteAllTextAsync(Path.Combine(home, ".docker", "config.json"), """{"currentContext":"lab","auths":{}}""");

        Assert.Equal("lab\n", (await Orch("context", "show")).Out);
        Assert.Equal(0, (await Orch("volume", "ls", "-q")).Code);
        Assert.Single(engine.Calls);
        // A variable comes first, and --context before it.
        Assert.Contains(
            "/nowhere.sock", (await With([("DOCKER_HOST", "unix:///nowhere.sock")], "volume", "ls")).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await With([("DOCKER_HOST", "unix:///nowhere.sock")], "--context", "lab", "volume", "ls")).Code);
        Assert.Equal("other\n", (await With([("DOCKER_CONTEXT", "other")], "context", "show")).Out);
        Assert.Contains("context \"other\", chosen by DOCKER_CONTEXT, does not exist",
            (await With([("DOCKER_CONTEXT", "other")], "volume", "ls")).Error, StringComparison.Ordinal);
        Assert.Contains("cannot specify both --host and --context", (await Orch("-H", "unix:///a", "-c", "lab", "volume", "ls")).Error,
            StringComparison.Ordinal);

        Assert.Equal("default\n", (await Orch("context", "use", "default")).Out);
        Assert.Equal(
            """{"auths":{}}""", JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(home, ".docker", "config.json")))!.ToJsonString());
    }

    [Fact]
    public async Task A_context_is_made_shown_changed_copied_and_removed()
    {
        await File.WriteAllTextAsync(Path.Combine(home, "ca"), "CA");
        var made = await Orch("context", "create", "prod", "--description", "live", "--docker", "host=tcp://10.0.0.9:2376,ca=ca");
        Assert.Equal((0, "prod\n", "Successfully created context \"prod\"\n"), (made.Code, made.Out, made.Error));
        Assert.Equal(
            """{"Name":"prod","Metadata":{"Description":"live"},"Endpoints":{"docker":{"Host":"tcp://10.0.0.9:2376","SkipTLSVerify":false}}}""",
            await File.ReadAllTextAsync(Meta("prod")));
        Assert.Equal("tcp://10.0.0.9:2376 [ca.pem]\n",
            (await Orch("context", "inspect", "prod", "-f", "{{.Endpoints.docker.Host}} {{.TLSMaterial.docker}}")).Out);
        Assert.Contains("already exists", (await Orch("context", "create", "prod")).Error, StringComparison.Ordinal);
        Assert.Contains(
            "unrecognized config key: hots", (await Orch("context", "create", "b2", "--docker", "hots=x")).Error, StringComparison.Ordinal);
        Assert.Contains(
            "which is not an address", (await Orch("context", "create", "b2", "--docker", "host=ftp://x")).Error, StringComparison.Ordinal);

        Assert.Equal(0, (await Orch("context", "update", "prod", "--description", "new")).Code);
        Assert.Equal(0, (await Orch("context", "export", "prod", "out.tar")).Code);
        Assert.Equal(0, (await Orch("context", "import", "copy", "out.tar")).Code);
        Assert.Equal("tcp://10.0.0.9:2376 [ca.pem]\n",
            (await Orch("context", "inspect", "copy", "-f", "{{.Endpoints.docker.Host}} {{.TLSMaterial.docker}}")).Out);
        await Orch("context", "use", "copy");
        Assert.Equal(
            "copy:true\ndefault:false\nprod:false\n", Sorted((await Orch("context", "ls", "--format", "{{.Name}}:{{.Current}}")).Out));
        Assert.Contains("copy *", (await Orch("context", "ls")).Out, StringComparison.Ordinal);

        var kept = await Orch("context", "rm", "copy", "prod", "default");
        Assert.Equal((1, "prod\n"), (kept.Code, kept.Out));
        Assert.Contains("context \"copy\" is in use", kept.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await Orch("context", "rm", "-f", "copy")).Code);
        Assert.Equal("default\n", (await Orch("context", "show")).Out);
        Assert.False(File.Exists(Meta("copy")));

        static string Sorted(string lines) =>
            string.Concat(lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal).Select(l => l + "\n"));
    }

    [Fact]
    public async Task An_archive_that_leads_out_of_the_folder_is_refused_whole()
    {
        using (var tar = new System.Formats.Tar.TarWriter(new FileStream(Path.Combine(home, "bad.tar"), FileMode.Create, FileAccess.Write)))
        {
            await tar.WriteEntryAsync(Entry("meta.json", "{}"), CancellationToken.None);
            await tar.WriteEntryAsync(Entry("tls/../../evil", "x"), CancellationToken.None);
        }

        Assert.Contains("tls/../../evil: unexpected context file", (await Orch("context", "import", "evil", "bad.tar")).Error,
            StringComparison.Ordinal);
        Assert.False(File.Exists(Meta("evil")));

        static System.Formats.Tar.UstarTarEntry Entry(string name, string text) =>
            new(System.Formats.Tar.TarEntryType.RegularFile, name)
            {
                DataStream = new MemoryStream(System.Text.Encoding.ASCII.GetBytes(text)),
            };
    }
}
