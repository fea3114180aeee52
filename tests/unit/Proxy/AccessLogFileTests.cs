using Orchestrator.Proxy.Telemetry;
using static Orchestrator.Tests.Unit.Proxy.TestProxy;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class AccessLogFileTests
{
    [Fact]
    public async Task A_wrong_password_is_one_line_of_the_combined_format_whatever_the_client_sends()
    {
        await using var proxy = await StartAsync();
        await proxy.ServeAsync(Plain with { BasicAuth = new() { Users = [$"ann:{GuardTests.Bcrypt}"] } });
        await proxy.GetAsync("/unlogged");
        await proxy.LogAsync(1);
        await proxy.ApplyAsync(new() { Config = proxy.Config with { AccessLog = true } });
        Assert.Empty(await File.ReadAllTextAsync(PathIn(proxy)));

        await proxy.GetAsync(
            "/a\"b?token=1",
            $"Authorization: {GuardTests.Basic("x\n6.6.6.6 [:y")}\r\nReferer: http://a/?token=1\r\nUser-Agent: a \"b\"\r\n");

        Assert.Matches(
            @"^127\.0\.0\.1 - x%0A6\.6\.6\.6%20%5B \[\d\d/\w{3}/\d{4}:\d\d:\d\d:\d\d \+0000] ""GET /a%22b HTTP/1\.1"" 401 39 ""http://a/"" "
            + @"""a %22b%22"" 2 ""shop\.test"" ""-"" \d+ms ""a valid user and password are required""$",
            Assert.Single(await LinesAsync(proxy, "/a")));
    }

    [Fact]
    public async Task The_file_outlasts_a_handover_and_is_rotated()
    {
        await using var proxy = await StartAsync(options => options with { MaxLogBytes = 300 });
        await proxy.ApplyAsync(new() { Config = proxy.Config with { AccessLog = true } });
        await proxy.GetAsync("/first");
        await LinesAsync(proxy, "/first");
        await proxy.StartProcessAsync();

        await proxy.GetAsync("/second");
        Assert.Equal(2, (await LinesAsync(proxy, "/second")).Length);
        for (var i = 0; i < 4 * AccessLogFile.MaxRotated; i++)
        {
            await proxy.GetAsync($"/more{i}-");
            await LinesAsync(proxy, $"/more{i}-");
        }

        Assert.Equal(1 + AccessLogFile.MaxRotated, Directory.GetFiles(Path.GetDirectoryName(PathIn(proxy))!).Length);
    }

    [Fact]
    public async Task Lost_lines_are_a_problem_of_the_proxy_and_requests_go_on()
    {
        await using var proxy = await StartAsync();
        Directory.CreateDirectory(PathIn(proxy));
        await proxy.ApplyAsync(new() { Config = proxy.Config with { AccessLog = true } });

        Assert.StartsWith("HTTP/1.1 404", await proxy.GetAsync("/"));
        Assert.StartsWith("lines of the access log were lost", Assert.Single((await proxy.StatusAsync()).Problems));
    }

    private static string PathIn(TestProxy proxy) => Path.Combine(proxy.Folder, "log", "proxy", AccessLogFile.Name);

    private static async Task<string[]> LinesAsync(TestProxy proxy, string last)
    {
        string[] lines = [];
        await proxy.UntilAsync(async () =>
        {
            try
            {
                return (lines = await File.ReadAllLinesAsync(PathIn(proxy))) is [.., var line]
                    && line.Contains(last, StringComparison.Ordinal);
            }
            catch (FileNotFoundException)
            {
                return false; // it is being rotated
            }
        });
        return lines;
    }
}
