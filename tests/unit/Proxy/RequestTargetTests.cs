using Orchestrator.Proxy.Routing;

namespace Orchestrator.Tests.Unit.Proxy;

public sealed class RequestTargetTests
{
    [Theory]
    [InlineData("/", "/")]
    [InlineData("/a/b/", "/a/b/")]
    [InlineData("//a///b//", "/a/b/")]
    [InlineData("/a/./b/../c", "/a/c")]
    [InlineData("/a/b/..", "/a/")]
    [InlineData("/../../a", "/a")]
    [InlineData("/a/%2e%2E/b", "/b")]
    [InlineData("/%61dmin", "/admin")]
    [InlineData("/a%2fb", "/a%2Fb")]
    [InlineData("/a%252e%252e/b", "/a%252e%252e/b")]
    [InlineData("/.well-known/..a/a..", "/.well-known/..a/a..")]
    [InlineData("/a\\b c#d", "/a%5Cb%20c%23d")]
    [InlineData("/über", "/%C3%BCber")]
    [InlineData("/a?b=/../%zz&c=%2f", "/a?b=/../%zz&c=%2f")]
    [InlineData("/a?b HTTP/1.1\r\n", "/a?b%20HTTP/1.1%0D%0A")]
    [InlineData("http://shop.test/a/../b?c", "/b?c")]
    [InlineData("http://shop.test?c", "/?c")]
    public void A_target_has_one_normal_form(string raw, string normal) =>
        Assert.Equal(normal, RequestTarget.Parse(raw) is { } target ? target.Path + target.Query : null);

    [Theory]
    [InlineData("*")]
    [InlineData("")]
    [InlineData("/a%")]
    [InlineData("/a%4")]
    [InlineData("/a%zz")]
    [InlineData("/a/..%2fb")]
    [InlineData("/a%2F%2e%2e%2Fb")]
    [InlineData("/a/..;/b")]
    [InlineData("/a/..%3B/b")]
    [InlineData("/a/x;%2F..%2F..%2Fb")]
    [InlineData("/a\\..\\b")]
    [InlineData("/.%2Fb")]
    public void A_target_that_is_invalid_or_hides_a_dot_segment_is_refused(string raw) => Assert.Null(RequestTarget.Parse(raw));

    [Theory]
    [InlineData("/api", "/api", "/")]
    [InlineData("/api/x", "/api", "/x")]
    [InlineData("/api/x", "/api/", "/x")]
    [InlineData("/apix", "/api", "/x")]
    [InlineData("/api../x", "/api", null)]
    [InlineData("/api..%2Fx", "/api", null)]
    public void A_stripped_path_begins_with_a_slash_and_has_no_dot_segment(string path, string prefix, string? rest) =>
        Assert.Equal(rest, RequestTarget.Strip(path, prefix));

    [Fact]
    public void A_normal_path_is_its_own_normal_form()
    {
        string[] parts = ["/", ".", "..", "%2e", "%2F", "%5c", "\\", ";", "a", "%", "%25", "2", "é", " "];
        for (var number = 0; number < parts.Length * parts.Length * parts.Length * parts.Length; number++)
        {
            var raw = "/" + string.Concat(
                Enumerable.Range(0, 4).Select(i => parts[number / (int)Math.Pow(parts.Length, i) % parts.Length]));
            if (RequestTarget.Parse(raw) is { } target)
                Assert.Equal(target, RequestTarget.Parse(target.Path));
        }
    }
}
