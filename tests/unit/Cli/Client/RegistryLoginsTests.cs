using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Registries;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class RegistryLoginsTests : IDisposable
{
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = "se:cret" };

    private readonly string folder = Directory.CreateTempSubdirectory("orch-logins-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    private string Config => Path.Combine(folder, "config.json");

    [Fact]
    public async Task Dockers_logins_are_read_and_its_other_settings_stay()
    {
        await File.WriteAllTextAsync(Config, """{"psFormat":"x","auths":{"https://index.docker.io/v1/":{"auth":"Ym9iOnB3"},"https://old.lab/v1/":{"auth":"Ym9iOm9sZA=="}}}""");
        var logins = new RegistryLogins(ClientConfig.Create(Environment()));
        Assert.Equal(("bob", "pw"), (await logins.FindAsync("docker.io", default)).Login);
        Assert.Equal(("bob", "old"), (await logins.FindAsync("old.lab", default)).Login);
        Assert.Null((await logins.FindAsync("new.lab", default)).Login);
        Assert.False(await logins.StoreAsync("new.lab", Ann, default));
        Assert.Equal(("ann", "se:cret"), (await logins.FindAsync("new.lab", default)).Login);
        await logins.EraseAsync("docker.io", default);
        Assert.Equal(["new.lab", "old.lab"], (await logins.AllAsync(Assert.Fail, default)).Keys.Select(RegistryNames.Parse).Order());
        Assert.Contains("\"psFormat\": \"x\"", await File.ReadAllTextAsync(Config), StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Config));
    }

    [Fact]
    public async Task The_file_is_made_with_the_first_log_in()
    {
        var missing = Path.Combine(folder, "new");
        var logins = new RegistryLogins(new ClientConfig(missing));
        Assert.Empty(await logins.AllAsync(Assert.Fail, default));
        Assert.False(await logins.StoreAsync("docker.io", Ann, default));
        Assert.Equal(("ann", "se:cret"), (await logins.FindAsync("docker.io", default)).Login);
        Assert.Contains(
            "https://index.docker.io/v1/", await File.ReadAllTextAsync(Path.Combine(missing, "config.json")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_credential_program_keeps_them_where_the_file_names_one()
    {
        var program = Path.Combine(folder, "docker-credential-test");
        await File.WriteAllTextAsync(program, $"""
            #!/bin/sh
            cd {folder}
            case $1 in
            store) cat >kept ;;
            get) test -f kept && cat kept || (echo credentials not found in native keychain; exit 1) ;;
            erase) rm kept ;;
            esac
            """);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(Config, """{"credHelpers":{"kept.lab":"test"}}""");
        var path = System.Environment.GetEnvironmentVariable("PATH");
        System.Environment.SetEnvironmentVariable("PATH", $"{folder}:{path}");
        try
        {
            var logins = new RegistryLogins(ClientConfig.Create(Environment()));
            Assert.Null((await logins.FindAsync("kept.lab", default)).Login);
            Assert.True(await logins.StoreAsync("kept.lab", Ann, default));
            Assert.DoesNotContain("cret", await File.ReadAllTextAsync(Config), StringComparison.Ordinal);
            Assert.Equal(("ann", "se:cret"), (await logins.FindAsync("kept.lab", default)).Login);
            await logins.EraseAsync("kept.lab", default);
            Assert.Null((await logins.FindAsync("kept.lab", default)).Login);
        }
        finally
        {
            System.Environment.SetEnvironmentVariable("PATH", path);
        }
    }

    [Fact]
    public async Task A_credential_program_that_fails_is_named_and_does_not_hold_up_a_build()
    {
        await File.WriteAllTextAsync(Config, """{"credsStore":"missing-1","auths":{"a.lab":{}},"credHelpers":{"b.lab":"missing-2"}}""");
        var logins = new RegistryLogins(ClientConfig.Create(new Dictionary<string, string>(Environment())
        {
            ["DOCKER_AUTH_CONFIG"] = """{"auths":{"a.lab":{"auth":"Ym9iOnB3"}}}""",
        }));
        var warnings = new List<string>();
        Assert.Equal(("bob", "pw"), Assert.Single(await logins.AllAsync(warnings.Add, default)).Value.Login);
        Assert.Collection(
            warnings,
            w => Assert.StartsWith("docker-credential-missing-1 list failed: ", w, StringComparison.Ordinal),
            w => Assert.StartsWith("docker-credential-missing-2 get failed: ", w, StringComparison.Ordinal));
    }

    private Dictionary<string, string> Environment() => new(StringComparer.Ordinal) { ["DOCKER_CONFIG"] = folder };
}
