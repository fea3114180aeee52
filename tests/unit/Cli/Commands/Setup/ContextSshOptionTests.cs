using Orchestrator.Cli.Client;
using Orchestrator.Cli.Client.Contexts;
using Orchestrator.Cli.Commands.Setup;

namespace Orchestrator.Tests.Unit.Cli.Commands.Setup;

public sealed class ContextSshOptionTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData("identityfile=key.pem", "identityfile=\"/my project/key.pem\"|ProxyJump=gate")]
    [InlineData("IdentityFile=~/key.pem", "IdentityFile=~/key.pem|ProxyJump=gate")]
    [InlineData("Port=2222", "Port=2222|IdentityFile=/old|ProxyJump=gate")]
    public void A_given_option_replaces_the_kept_one_and_works_in_any_directory(string given, string expected) =>
        Assert.Equal(expected.Split('|'), ContextSshOptions.Merge(["IdentityFile=/old", "ProxyJump=gate"], [given], "/my project"));

    [Fact]
    public void A_login_through_a_context_has_its_options_after_those_of_the_command()
    {
        new ContextStore(folder.FullName).Save(new([]) { Name = "shop", Host = "ssh://web1", SshOptions = ["IdentityFile=/key"] });
        var flags = new EngineFlags(null) { Context = "shop", Config = folder.FullName, SshOptions = ["Port=2222"] };

        Assert.Equal(["Port=2222", "IdentityFile=/key"], EngineAddress.Find(flags, new Dictionary<string, string>()).Ssh!.Options);
    }
}
