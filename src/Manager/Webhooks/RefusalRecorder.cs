using System.Text;
using MailKit;

namespace Orchestrator.Manager.Webhooks;

/// <summary>Reads along with a mail server's replies, and never with the client's commands, which have the password.</summary>
internal sealed class RefusalRecorder : IProtocolLogger
{
    /// <summary>A whole session's replies take less. The recorder ignores the rest.</summary>
    private const int MaxLength = 16 << 10;

    private readonly StringBuilder received = new();

    public IAuthenticationSecretDetector? AuthenticationSecretDetector { get; set; }

    /// <summary>The server's 4xx and 5xx replies, joined by spaces. The text is empty if the server has refused nothing.</summary>
    internal string Refusals => string.Join(
        ' ', received.ToString().Split('\n', StringSplitOptions.TrimEntries).Where(line => line is ['4' or '5', >= '0' and <= '5', ..]));

    public void LogServer(byte[] buffer, int offset, int count) =>
        received.Append(Encoding.UTF8.GetString(buffer, offset, Math.Min(count, MaxLength - received.Length)));

    public void LogClient(byte[] buffer, int offset, int count)
    {
    }

    public void LogConnect(Uri uri)
    {
    }

    public void Dispose()
    {
    }
}
