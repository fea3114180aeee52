using System.Text;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Acme;
using Orchestrator.Manager.Acme.Protocol;

namespace Orchestrator.Tests.Unit.Manager.Acme;

/// <summary>A script stands in for lexicon.</summary>
public sealed class DnsProviderTests : IDisposable
{
    private const string Login = "LEXICON_OVH_AUTH_TOKEN=sword/fish\nPROPAGATION_SECONDS=0\n";

    private readonly string folder = Directory.CreateTempSubdirectory("orch-test-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Lexicon_gets_the_record_as_arguments_and_the_login_as_variables()
    {
        await InstallAsync($"echo \"$* $LEXICON_OVH_AUTH_TOKEN\" > {folder}/call");
        await RunAsync(Login);
        Assert.Equal(
            "ovh create wiki.shop.example TXT --name=_acme-challenge.wiki.shop.example. --content=-value --output=QUIET sword/fish\n",
            await File.ReadAllTextAsync($"{folder}/call"));
    }

    [Theory]
    [InlineData(Login, "the DNS provider ovh has failed with exit code 1: 403 for /?key=***")]
    [InlineData("PYTHONPATH=/tmp", "line 1 of the secret with the DNS provider's login sets a variable that is not accepted")]
    public async Task A_failure_names_its_cause_and_no_credential(string login, string expected)
    {
        await InstallAsync("echo '403 for /?key=sword%2Ffish' >&2; exit 1");
        Assert.StartsWith(expected, (await Assert.ThrowsAsync<AcmeException>(() => RunAsync(login))).Message);
    }

    [Fact]
    public async Task A_manager_without_lexicon_says_how_to_install_it() =>
        Assert.Contains("apt-get install lexicon", (await Assert.ThrowsAsync<AcmeException>(() => RunAsync(Login))).Message);

    /// <summary>Another program writes the script: a process that is being started here could hold it open for writing.</summary>
    private async Task InstallAsync(string script)
    {
        await File.WriteAllTextAsync($"{folder}/source", $"#!/bin/sh\n{script}\n");
        using var install = System.Diagnostics.Process.Start("install", [$"{folder}/source", $"{folder}/lexicon"]);
        await install.WaitForExitAsync();
    }

    private Task RunAsync(string login) => new DnsProviders(folder, new FakeTimeProvider()).RunAsync(
        "ovh", DnsHookCall.Present("lexicon:ovh", "wiki.shop.example", "-value") with { Login = Encoding.UTF8.GetBytes(login) },
        TestContext.Current.CancellationToken);
}
