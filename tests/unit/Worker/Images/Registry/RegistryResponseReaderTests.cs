using System.Text;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class RegistryResponseReaderTests
{
    [Theory]
    [InlineData("""{"errors": [{"Code": "UNAUTHORIZED", "message": "log in"}]}""", "application/json", "unauthorized: log in")]
    [InlineData("no way", "application/json", "error parsing HTTP 403 response body: no way")]
    [InlineData("no way", "text/plain", "no way")]
    [InlineData("", "application/json", "")]
    [InlineData("<html>", "text/html", "")]
    public void A_refusal_keeps_the_registrys_own_text_unless_it_is_a_page(string body, string type, string expected) =>
        Assert.Equal(expected, RegistryResponseReader.ParseErrorText(Encoding.UTF8.GetBytes(body), type, 403));
}
