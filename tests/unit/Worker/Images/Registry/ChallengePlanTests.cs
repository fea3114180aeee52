using System.Net.Http.Headers;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class ChallengePlanTests
{
    [Fact]
    public void A_token_is_asked_for_where_the_registry_says_and_for_what_is_wanted()
    {
        var challenge = ChallengePlan.Parse(
            [new("Basic", "realm=\"x\""),
                new("Bearer", "realm=\"https://auth.lab/token?a=1\",service=\"registry, main\",scope=\"repository:x:pull\"")])!;
        Assert.Equal(new Challenge(new("https://auth.lab/token?a=1"), "registry, main", "repository:x:pull"), challenge);
        Assert.Equal(
            "https://auth.lab/token?a=1&service=registry%2C%20main&scope=repository%3Ateam%2Fweb%3Apull%2Cpush&account=ann",
            ChallengePlan.TokenAddress(challenge, ["repository:team/web:pull,push"], "ann").AbsoluteUri);
    }

    [Theory]
    [InlineData("Basic", "realm=\"x\"", true)]
    [InlineData("Bearer", "realm=\"file:///etc/passwd\"", false)]
    [InlineData("Bearer", "realm=", false)]
    [InlineData("Bearer", null, false)]
    [InlineData("Negotiate", null, false)]
    public void An_unusable_challenge_is_ignored(string scheme, string? parameter, bool met) =>
        Assert.Equal(met, ChallengePlan.Parse([new AuthenticationHeaderValue(scheme, parameter)]) is not null);
}
