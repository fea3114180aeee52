using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Shared.Http;

public sealed class JsonLinesTests
{
    [Fact]
    public async Task A_message_and_its_line_end_are_sent_in_one_write()
    {
        await using var client = new RecordingStream();
        var http = new DefaultHttpContext();
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(client));
        var lines = await JsonLines.StartAsync(http, ApiVersion.Newest);
        await lines.WriteAsync(new ErrorReply { Message = "a" }, CancellationToken.None);
        await lines.WriteAsync(new ErrorReply { Message = "b" }, CancellationToken.None);
        Assert.Equal(["{\"message\":\"a\"}\r\n", "{\"message\":\"b\"}\r\n"], client.Written);
    }

    private sealed class RecordingStream : MemoryStream
    {
        internal List<string> Written { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Written.Add(Encoding.UTF8.GetString(buffer.Span));
            return ValueTask.CompletedTask;
        }
    }
}
