using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class UserTokenTests
{
    private static readonly string Pin = UserToken.PinOf([1]);
    private static readonly string Token = UserToken.Write(new byte[UserToken.SecretBytes], Pin, ["192.0.2.1:2378", "[2001:db8::2]:2378"]);

    [Fact]
    public void The_token_names_the_managers_and_DOCKER_HOST_does_not_get_it()
    {
        var address = Find(new(null), $"{Token}\n");
        Assert.Equal(("tcp://192.0.2.1:2378", Pin, Token), (address.Url, address.Tcp!.Pin, address.Token!.Text));
        Assert.Equal(("2001:db8::2", Pin), (address.Fallbacks.Single().Host, address.Fallbacks.Single().Pin));
    }

    [Fact]
    public void Another_address_has_to_prove_the_same_key() => Assert.Equal(Pin, Find(new("tcp://orch.example:2378"), Token).Tcp!.Pin);

    [Theory]
    [InlineData("orchuser-short")]
    [InlineData("TOKEN\r\nX-Header: 1")]
    public void A_damaged_token_is_an_error_that_does_not_repeat_it(string text)
    {
        var error = Assert.Throws<EngineUnreachableException>(
            () => Find(new(null), text.Replace("TOKEN", Token, StringComparison.Ordinal)));
        Assert.DoesNotContain("orchuser", error.Message, StringComparison.Ordinal);
    }

    private static EngineAddress Find(EngineFlags flags, string token) => EngineAddress.Find(
        flags,
        new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["ORCH_TOKEN"] = token, ["DOCKER_HOST"] = "tcp://docker:2375", ["HOME"] = "/nonexistent",
        });
}
