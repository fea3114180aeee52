using System.Text;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class BackupVariablesTests
{
    private const string Pem = "-----BEGIN CERTIFICATE-----\nYQ==\n-----END CERTIFICATE-----";

    [Theory]
    [InlineData("CA_CERTIFICATE=a=b", "a=b")]
    [InlineData("\ufeff# keys\r\n\r\nexport CA_CERTIFICATE = a\r\n", "a")]
    [InlineData("CA_CERTIFICATE='a b'", "a b")]
    [InlineData("CA_CERTIFICATE=\"a\nb\"", "a\nb")]
    [InlineData("CA_CERTIFICATE=" + Pem, Pem)]
    [InlineData("CA_CERTIFICATE=" + Pem + "\n" + Pem, Pem + "\n" + Pem)]
    public void A_value_ends_with_its_line_its_quote_or_its_PEM(string text, string value)
    {
        var variables = Read("/srv/backups", text + "\nAWS_REGION=north");
        Assert.Equal((2, value, "north"), (variables.Count, variables["CA_CERTIFICATE"], variables["AWS_REGION"]));
    }

    [Theory]
    [InlineData("hunter2", "is not NAME=VALUE")]
    [InlineData("AWS_ACCESS_KEY=hunter2", "sets a variable that is not accepted: did you mean AWS_ACCESS_KEY_ID?")]
    [InlineData("RESTIC_PASSWORD_COMMAND=hunter2", "sets a variable that is not accepted")]
    [InlineData("hunter2=", "sets a variable that is not accepted: use only AWS_ACCESS_KEY_ID, ")]
    [InlineData("AWS_REGION=\"hunter2\nmore", "opens a quote that is not closed")]
    [InlineData("SSH_PRIVATE_KEY=-----BEGIN KEY-----\nhunter2", "begins PEM that has no END line")]
    public void An_invalid_line_is_named_by_its_number_and_not_repeated(string line, string reason)
    {
        var message = Assert.Throws<ResticException>(() => Read("/srv/backups", "# keys\n" + line)).Message;
        Assert.StartsWith($"line 2 of the secret that 'env' names {reason}", message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s3:https://s3.example/shop", "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=", "AWS_SECRET_ACCESS_KEY")]
    [InlineData("sftp:backup@nas.example:/srv", "", "SSH_PRIVATE_KEY and SSH_KNOWN_HOSTS")]
    public void A_server_needs_keys_from_the_secret(string repository, string text, string missing) => Assert.Equal(
        $"{repository} needs {missing}: set that in the secret that 'env' names",
        Assert.Throws<ResticException>(() => Read(repository, text)).Message);

    private static Dictionary<string, string> Read(string repository, string text) =>
        BackupVariables.Read(new() { Repository = repository, Password = [], Env = Encoding.UTF8.GetBytes(text) });
}
