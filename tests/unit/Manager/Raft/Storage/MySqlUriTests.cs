using Orchestrator.Manager.Raft.Storage;
using Orchestrator.Manager.Raft.Storage.Sidecar;

namespace Orchestrator.Tests.Unit.Manager.Raft.Storage;

public sealed class MySqlUriTests
{
    [Fact]
    public void Everything_that_an_address_says_is_read()
    {
        var read = MySqlUri.Read(
            "mysql://an%40a:s%3Acret@db.example:3307/jour%20nal?ssl-mode=verify_identity&ssl-ca=/etc/ca.pem&connect-timeout=3");
        Assert.Equal(("db.example", 3307, "an@a", "s:cret", "jour nal"), (read.Host, read.Port, read.User, read.Password, read.Database));
        Assert.Equal((MySqlTls.VerifyIdentity, "/etc/ca.pem", TimeSpan.FromSeconds(3)), (read.Tls, read.Authority, read.ConnectTimeout));
        Assert.Equal("mysql://db.example:3307/jour nal", read.ToString());
    }

    [Theory]
    [InlineData("mysql://orch:p@ss:/w%rd@tcp(db:3307)/kine", "db", 3307, null)]
    [InlineData("mysql://orch:p@ss:/w%rd@tcp(db)/kine", "db", 3306, null)]
    [InlineData("mysql://orch:p@ss:/w%rd@tcp([::1]:3307)/kine", "::1", 3307, null)]
    [InlineData("mysql://orch:p@ss:/w%rd@unix(/run/mysqld/mysqld.sock)/kine", "", 3306, "/run/mysqld/mysqld.sock")]
    public void An_address_as_kine_takes_it_means_the_same(string text, string host, int port, string? socket)
    {
        var read = MySqlUri.Read(text);
        Assert.Equal((host, port, socket, "orch", "p@ss:/w%rd", "kine"),
            (read.Host, read.Port, read.Socket, read.User, read.Password, read.Database));
    }

    [Theory]
    [InlineData("mysql://root@/x", "it has to be mysql://")]
    [InlineData("mysql://u@h/db?ssl-mode=maybe&colour=red&connect-timeout=0&tls=no&socket=s",
        "ssl-mode=maybe is not one of|the parameter colour is not known|connect-timeout=0 is not a number|tls=no is not one of|socket=s is not an absolute path")]
    [InlineData("mysql://:hunter2@h", "it names no database|it names no user")]
    [InlineData("mysql://u:hunter2@h/d?password-file=/p&ssl-key=/k",
        "it has both a password and a password-file|ssl-cert and ssl-key have to be given together")]
    [InlineData("mysql://u@h/d?ssl-ca=/ca&ssl-mode=required", "ssl-ca needs ssl-mode=verify_ca or verify_identity")]
    [InlineData("mysql://u@h/d?socket=/s&tls=true", "a server's socket has no certificate to verify")]
    public void All_problems_of_an_address_are_reported_at_once_and_without_the_password(string text, string expected)
    {
        var problems = JournalAddress.Problems(text);
        Assert.Equal(expected.Split('|').Length, problems.Count);
        foreach (var one in expected.Split('|'))
            Assert.Contains(problems, p => p.Contains(one, StringComparison.Ordinal));
        Assert.DoesNotContain(problems, p => p.Contains("hunter2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("sqlserver://u@h/d")]
    [InlineData("etcd")]
    public void A_server_of_another_kind_is_refused_with_those_there_are(string text) =>
        Assert.Equal(
            ["it has to be postgres://USER@HOST[:PORT]/DATABASE or mysql://USER@HOST[:PORT]/DATABASE"], JournalAddress.Problems(text));
}
