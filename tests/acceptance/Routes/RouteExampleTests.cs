namespace Orchestrator.Tests.Acceptance.Routes;

public sealed class RouteExampleTests
{
    private const string Admin = "https://shop.localhost/admin/";

    [Fact]
    public async Task The_example_serves_two_services_under_one_name_and_guards_one_of_them()
    {
        await using var site = await RoutedHost.StartAsync();
        var environment = new Dictionary<string, string> { ["USERS"] = "admin:{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=" }; // the password: test
        string[] deploy = ["-H", $"unix://{site.Host.Socket}", "stack", "deploy", "-c", CliHost.Example("routes.yml"), "shop"];
        var output = (await Shell.RunAsync(OrchBinary.Path, deploy, environment: environment)).Succeeded().Output;
        Assert.Contains("shop_web answers at https://shop.localhost, https://www.shop.localhost\n", output, StringComparison.Ordinal);
        await CliHost.WriteAsync(site.Host, "ca.pem", await site.OrchAsync("route", "ca"));

        await ExpectAsync("Hello from", "https://shop.localhost/");
        await ExpectAsync("location: https://shop.localhost/cart", "https://www.shop.localhost/cart");
        await ExpectAsync("www-authenticate: Basic", Admin);
        await ExpectAsync("cache-control: no-store", "-u", "admin:test", Admin);
        await ExpectAsync("Hello from", "-u", "admin:test", Admin);
        Assert.Matches(@"\nhttps://shop\.localhost/admin +shop_admin +1 +[1-9]", await site.OrchAsync("top"));

        Task ExpectAsync(string text, params string[] arguments) => Shell.EventuallyAsync(
            $"a response with '{text}'", () => site.CurlAsync(["-i", .. arguments]),
            result => result.Output.Contains(text, StringComparison.OrdinalIgnoreCase));
    }
}
