using Orchestrator.Shared.Previews;

namespace Orchestrator.Tests.Unit.Shared.Previews;

public sealed class PreviewNamesTests
{
    [Theory]
    [InlineData("pr-17", "shop.example", "pr-17.shop.example")]
    [InlineData("pr-17", "pr-17.shop.example", "pr-17.shop.example")]
    [InlineData("pr-17", "pr-17-api.shop.example", "pr-17-api.shop.example")]
    [InlineData("pr-17", "api.pr-17.shop.example", "api.pr-17.shop.example")]
    [InlineData("pr-1", "pr-17.shop.example", "pr-1.pr-17.shop.example")]
    [InlineData("shop", "shop.example", "shop.shop.example")]
    [InlineData("shop", "www.shop.example", "shop.www.shop.example")]
    [InlineData("pr-17", "*.shop.example", "*.pr-17.shop.example")]
    [InlineData("pr-17", "localhost", "pr-17.localhost")]
    [InlineData("pr-17", "intranet-box", null)]
    [InlineData("pr-17", "*", null)]
    [InlineData("10", "10.0.0.1", null)]
    public void A_host_name_gets_the_stacks_name_unless_it_has_that(string stack, string host, string? own) =>
        Assert.Equal(own, new PreviewNames(stack).RenameHost(host));

    [Theory]
    [InlineData("pr-17", true)]
    [InlineData("17", true)]
    [InlineData("PR-17", false)]
    [InlineData("shop_eu", false)]
    [InlineData("v1.2", false)]
    [InlineData("pr-", false)]
    public void A_previews_name_is_a_label_of_DNS(string stack, bool isValid) =>
        Assert.Equal(isValid, new PreviewNames(stack).FindMistake() is null);
}
